# SPDX-License-Identifier: Apache-2.0
#
# Unit tests of the alert rules, for `promtool test rules`. In each test, exactly one alert must fire, with the given label.
rule_files:
  - ../../deploy/helm/tagbahn/files/alerts.yaml
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'tagbahn_unmet_callers{job="tagbahn-services",instance="n1",namespace="prod",query="payment"}', values: 2x40}
      - {series: 'tagbahn_unmet_callers{job="tagbahn-services",instance="n1",namespace="prod",query="card-payment"}', values: 1x40}
      - {series: 'tagbahn_service_unmet_callers{job="tagbahn-services",instance="n1",namespace="prod",service="cards"}', values: 3x40}
    promql_expr_test:
      - expr: count by (service) (ALERTS{alertname="TagbahnCallersUnmet", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{service="cards"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_unmet_callers{job="tagbahn-services",instance="n1",namespace="prod",query="payment"}', values: 2x40}
      - {series: 'tagbahn_unmet_callers{job="tagbahn-services",instance="n2",namespace="prod",query="payment"}', values: 2x40}
      - {series: 'tagbahn_unmet_callers{job="tagbahn-services",instance="n1",namespace="prod",query="shipping"}', values: _x40 1}
    promql_expr_test:
      - expr: count by (query) (ALERTS{alertname="TagbahnCallersUnmet", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{query="payment"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_concept_unavailable{job="tagbahn-services",instance="n1",namespace="prod",concept="card-payment",service="cards",cause="failing"}', values: 1x40}
      - {series: 'tagbahn_concept_unavailable{job="tagbahn-services",instance="n1",namespace="prod",concept="shipping",service="parcels",cause="draining"}', values: 1x40}
    promql_expr_test:
      - expr: count by (service) (ALERTS{alertname="TagbahnConceptUnavailable", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{service="cards"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_service_lost{job="tagbahn-services",instance="n1",namespace="prod",service="cards"}', values: 1x40}
      - {series: 'tagbahn_service_lost{job="tagbahn-services",instance="n2",namespace="prod",service="cards"}', values: 1x40}
    promql_expr_test:
      - expr: count by (service) (ALERTS{alertname="TagbahnServiceLost", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{service="cards"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_service_instances{job="tagbahn-services",instance="n1",namespace="prod",service="wallet",status="failing"}', values: 0x37 1 1 1}
      - {series: 'tagbahn_service_instances{job="tagbahn-services",instance="n1",namespace="prod",service="cards",status="failing"}', values: 1x40}
    promql_expr_test:
      - expr: count by (service) (ALERTS{alertname="TagbahnServiceFailing", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{service="cards"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_import_age_seconds{job="tagbahn-services",instance="n1",namespace="prod",import="eu"}', values: 8x40}
      - {series: 'tagbahn_import_age_seconds{job="tagbahn-services",instance="n1",namespace="prod",import="us"}', values: 0+60x40}
    promql_expr_test:
      - expr: count by (import) (ALERTS{alertname="TagbahnImportStale", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{import="us"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_service_series_omitted{job="other-tagbahn",instance="n1"}', values: 0x40}
      - {series: 'tagbahn_service_series_omitted{job="tagbahn",instance="n2"}', values: 4x40}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="TagbahnSeriesOmitted", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{job="tagbahn"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'up{job="tagbahn",instance="n1"}', values: 1x40}
      - {series: 'up{job="tagbahn",instance="n2"}', values: 0x40}
      - {series: 'up{job="billing",instance="b1"}', values: 0x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnScrapeFailing", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_members{job="tagbahn",instance="n1",state="dead"}', values: 0x40}
      - {series: 'tagbahn_members{job="tagbahn",instance="n2",state="dead"}', values: 1x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnMemberUnreachable", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_voters_absent{job="tagbahn",instance="n1"}', values: 0x40}
      - {series: 'tagbahn_voters_absent{job="tagbahn",instance="n2"}', values: 1x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnVoterAbsent", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_voters_absent{job="tagbahn",instance="n1"}', values: 1x40}
      - {series: 'tagbahn_voters_absent{job="tagbahn",instance="n2"}', values: 2x40}
      - {series: 'tagbahn_voters{job="tagbahn",instance="n1"}', values: 3x40}
      - {series: 'tagbahn_voters{job="tagbahn",instance="n2"}', values: 3x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnNoMajority", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_ready{job="tagbahn",instance="n1"}', values: 1x40}
      - {series: 'tagbahn_ready{job="tagbahn",instance="n2"}', values: 0x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnNodeNotReady", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_threads_stalled{job="tagbahn",instance="n1"}', values: 0x39 1}
      - {series: 'tagbahn_threads_stalled{job="tagbahn",instance="n2"}', values: 1x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnThreadStalled", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_log_lines_dropped_total{job="tagbahn",instance="n1"}', values: 7x40}
      - {series: 'tagbahn_log_lines_dropped_total{job="tagbahn",instance="n2"}', values: 0+1x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnLogLinesDropped", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_certificate_expiry_timestamp_seconds{job="tagbahn",instance="n1",port="members"}', values: 1300000x40}
      - {series: 'tagbahn_certificate_expiry_timestamp_seconds{job="tagbahn",instance="n2",port="members"}', values: 1200000x40}
      # Certificates of 30 days, with 10 and with 7 days left.
      - {series: 'tagbahn_certificate_expiry_timestamp_seconds{job="tagbahn",instance="n3",port="members"}', values: 864000x40}
      - {series: 'tagbahn_certificate_lifetime_seconds{job="tagbahn",instance="n3",port="members"}', values: 2592000x40}
      - {series: 'tagbahn_certificate_expiry_timestamp_seconds{job="tagbahn",instance="n4",port="members"}', values: 604800x40}
      - {series: 'tagbahn_certificate_lifetime_seconds{job="tagbahn",instance="n4",port="members"}', values: 2592000x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnCertificateExpiring", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}, {labels: '{instance="n4"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_token_expiry_timestamp_seconds{job="a-tagbahn",lifetime="short"}', values: 3000x40}
      - {series: 'tagbahn_token_expiry_timestamp_seconds{job="tagbahn",lifetime="long"}', values: 250000x40}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="TagbahnTokenExpiring", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{job="tagbahn"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_disk_unsaved_files{job="tagbahn",instance="n1"}', values: 0x40}
      - {series: 'tagbahn_disk_unsaved_files{job="tagbahn",instance="n2"}', values: 1x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnDiskFailing", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_namespace_instances{job="tagbahn",instance="n1",namespace="prod"}', values: 90x40}
      - {series: 'tagbahn_namespace_instances{job="tagbahn",instance="n2",namespace="prod"}', values: 91x40}
      - {series: 'tagbahn_namespace_instances_max{job="tagbahn",instance="n1",namespace="prod"}', values: 100x40}
      - {series: 'tagbahn_namespace_instances_max{job="tagbahn",instance="n2",namespace="prod"}', values: 100x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnNamespaceNearlyFull", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_leases_held{job="tagbahn",instance="n1"}', values: 0x40}
      - {series: 'tagbahn_leases_held{job="tagbahn",instance="n2"}', values: 1x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnExpiryPaused", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_signals_total{job="tagbahn",instance="n1"}', values: 5x40}
      - {series: 'tagbahn_signals_total{job="tagbahn",instance="n2"}', values: 0+5x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnRequestsShed", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_calls_total{job="tagbahn",instance="n1",outcome="failed"}', values: 5x40}
      - {series: 'tagbahn_calls_total{job="tagbahn",instance="n2",outcome="failed"}', values: 0+5x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnInternalErrors", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_call_seconds_bucket{job="tagbahn",instance="n1",operation="GET /v1/services/{name}/instances",le="0.03"}', values: 0+100x40}
      - {series: 'tagbahn_call_seconds_bucket{job="tagbahn",instance="n2",operation="GET /v1/services/{name}/instances",le="0.03"}', values: 0+50x40}
      - {series: 'tagbahn_call_seconds_bucket{job="tagbahn",instance="n1",operation="GET /v1/services/{name}/instances",le="1"}', values: 0+100x40}
      - {series: 'tagbahn_call_seconds_bucket{job="tagbahn",instance="n2",operation="GET /v1/services/{name}/instances",le="1"}', values: 0+100x40}
      - {series: 'tagbahn_call_seconds_bucket{job="tagbahn",instance="n1",operation="GET /v1/services/{name}/instances",le="+Inf"}', values: 0+100x40}
      - {series: 'tagbahn_call_seconds_bucket{job="tagbahn",instance="n2",operation="GET /v1/services/{name}/instances",le="+Inf"}', values: 0+100x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnLookupsSlow", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_repair_copies_total{job="tagbahn",instance="n1"}', values: 0 50x39}
      - {series: 'tagbahn_repair_copies_total{job="tagbahn",instance="n2"}', values: 0+5x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnReplicationLossy", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_registration_bytes{job="tagbahn",instance="n1",kind="used"}', values: 79x10}
      - {series: 'tagbahn_registration_bytes{job="tagbahn",instance="n2",kind="used"}', values: 80x10}
      - {series: 'tagbahn_registration_bytes{job="tagbahn",instance="n1",kind="limit"}', values: 100x10}
      - {series: 'tagbahn_registration_bytes{job="tagbahn",instance="n2",kind="limit"}', values: 100x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnRegistryAlmostFull", alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'process_files_open_files{job="tagbahn",instance="n1"}', values: 10x40}
      - {series: 'process_files_open_files{job="tagbahn",instance="n2"}', values: 90x40}
      - {series: 'process_files_max_files{job="tagbahn",instance="n1"}', values: 100x40}
      - {series: 'process_files_max_files{job="tagbahn",instance="n2"}', values: 100x40}
      - {series: 'tagbahn_ready{job="tagbahn",instance="n1"}', values: 1x40}
      - {series: 'tagbahn_ready{job="tagbahn",instance="n2"}', values: 1x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnFileDescriptorsLow", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="n2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="cards",status="200"}', values: 0+90x40}
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="cards",status="503"}', values: 0+10x40}
      - {series: 'tagbahn_router_instances{job="tagbahn-router",instance="r1",protocol="http",target="cards"}', values: 2x40}
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="parcels",status="503"}', values: 0+10x40}
      - {series: 'tagbahn_router_instances{job="tagbahn-router",instance="r1",protocol="http",target="parcels"}', values: 0x40}
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="wallet",status="200"}', values: 0+99x40}
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="wallet",status="503"}', values: 0+1x40}
      - {series: 'tagbahn_router_instances{job="tagbahn-router",instance="r1",protocol="http",target="wallet"}', values: 1x40}
    promql_expr_test:
      - expr: count by (target) (ALERTS{alertname="TagbahnRouterErrors", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{target="cards"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="cards",status="200"}', values: 0+90x40}
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="cards",status="503"}', values: 0+10x40}
      - {series: 'tagbahn_router_instances{job="tagbahn-router",instance="r1",protocol="http",target="cards"}', values: 2x40}
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="parcels",status="503"}', values: 0+10x40}
      - {series: 'tagbahn_router_instances{job="tagbahn-router",instance="r1",protocol="http",target="parcels"}', values: 0x40}
      - {series: 'tagbahn_router_requests_total{job="tagbahn-router",instance="r1",protocol="http",target="invoices",status="200"}', values: 7x40}
      - {series: 'tagbahn_router_instances{job="tagbahn-router",instance="r1",protocol="http",target="invoices"}', values: 0x40}
    promql_expr_test:
      - expr: count by (target) (ALERTS{alertname="TagbahnRouterTargetEmpty", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{target="parcels"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_router_term_warnings{job="tagbahn-router",instance="r1",protocol="http",target="cards"}', values: 0x40}
      - {series: 'tagbahn_router_term_warnings{job="tagbahn-router",instance="r1",protocol="http",target="payment"}', values: 1x40}
    promql_expr_test:
      - expr: count by (target) (ALERTS{alertname="TagbahnRouterTermOutdated", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{target="payment"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_router_reload_failures_total{job="tagbahn-router",instance="r1"}', values: 1x40}
      - {series: 'tagbahn_router_reload_failures_total{job="tagbahn-router",instance="r2"}', values: 0x35 1x4}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnRouterReloadFailing", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="r2"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'up{job="tagbahn-router",instance="r1"}', values: 0x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnScrapeFailing", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="r1"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'tagbahn_router_certificate_expiry_timestamp_seconds{job="tagbahn-router",instance="r1",peer="clients"}', values: 1300000x40}
      - {series: 'tagbahn_router_certificate_expiry_timestamp_seconds{job="tagbahn-router",instance="r2",peer="clients"}', values: 1200000x40}
      # Certificates of 30 days, with 10 and with 7 days left.
      - {series: 'tagbahn_router_certificate_expiry_timestamp_seconds{job="tagbahn-router",instance="r3",peer="clients"}', values: 864000x40}
      - {series: 'tagbahn_router_certificate_lifetime_seconds{job="tagbahn-router",instance="r3",peer="clients"}', values: 2592000x40}
      - {series: 'tagbahn_router_certificate_expiry_timestamp_seconds{job="tagbahn-router",instance="r4",peer="clients"}', values: 604800x40}
      - {series: 'tagbahn_router_certificate_lifetime_seconds{job="tagbahn-router",instance="r4",peer="clients"}', values: 2592000x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TagbahnRouterCertificateExpiring", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{instance="r2"}', value: 1}, {labels: '{instance="r4"}', value: 1}]
