# SPDX-License-Identifier: Apache-2.0
#
# Prometheus alerts for Tagbahn. They need scrapes of /metrics and of /metrics/services, in jobs whose names end in
# "tagbahn" and "tagbahn-services". See docs/guides/monitoring.md.
groups:
  - name: tagbahn-services
    rules:
      - alert: TagbahnConceptUnavailable
        expr: max by (job, namespace, concept) (tagbahn_concept_instances) == 0
        labels: {severity: critical}
        annotations:
          summary: "No instance offers {{ $labels.concept }} in {{ $labels.namespace }}."
      - alert: TagbahnServiceLost
        expr: max by (job, namespace, service) (tagbahn_service_lost) == 1
        labels: {severity: critical}
        annotations:
          summary: "The last instance of {{ $labels.service }} in {{ $labels.namespace }} expired. `tagbahn services` gives the cause."
      - alert: TagbahnServiceFailing
        expr: max by (job, namespace, service) (tagbahn_service_instances{status="failing"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Instances of {{ $labels.service }} in {{ $labels.namespace }} fail their health check."
      - alert: TagbahnImportStale
        expr: min by (job, namespace, import) (tagbahn_import_age_seconds) > 60
        labels: {severity: warning}
        annotations:
          summary: "The import {{ $labels.import }} has not confirmed its copies in {{ $labels.namespace }} for a minute."
      - alert: TagbahnSeriesOmitted
        expr: max by (job) (tagbahn_service_series_omitted) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "/metrics/services is at its limit. Scrape each namespace separately, with the parameter ns."
  - name: tagbahn-nodes
    rules:
      - alert: TagbahnScrapeFailing
        expr: up{job=~".*tagbahn(-services)?"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is down, or rejects the scrapes of {{ $labels.job }}."
      - alert: TagbahnMemberUnreachable
        expr: tagbahn_members{state=~"suspect|dead"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach all members."
      - alert: TagbahnVoterAbsent
        expr: tagbahn_voters_absent > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach all voters."
      - alert: TagbahnNoMajority
        expr: 2 * tagbahn_voters_absent >= tagbahn_voters and tagbahn_voters > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not reach a majority of the voters, so durable writes fail."
      - alert: TagbahnNodeNotReady
        expr: tagbahn_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot join or copy its data."
      - alert: TagbahnThreadStalled
        expr: tagbahn_threads_stalled > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A thread of {{ $labels.instance }} has stalled. Its log has the stack; restart the process."
      - alert: TagbahnLogLinesDropped
        expr: increase(tagbahn_log_lines_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is dropping log lines, because its output is not being read."
      - alert: TagbahnCertificateExpiring
        expr: tagbahn_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} for {{ $labels.port }} expires within 14 days."
      - alert: TagbahnTokenExpiring
        expr: min by (job) (tagbahn_token_expiry_timestamp_seconds{lifetime="long"}) - time() < 3 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A token expires within 3 days. `tagbahn token list` shows which."
      - alert: TagbahnDiskFailing
        expr: tagbahn_disk_unsaved_files > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full or failing."
      - alert: TagbahnNamespaceNearlyFull
        expr: tagbahn_namespace_instances / tagbahn_namespace_instances_max > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A namespace has over 90% of the instances that it allows."
      - alert: TagbahnExpiryPaused
        expr: tagbahn_leases_held == 1
        labels: {severity: warning}
        annotations:
          summary: "Many leases lapsed together, so {{ $labels.instance }} has paused expiry."
      - alert: TagbahnRequestsShed
        expr: sum by (job, instance) (rate(tagbahn_signals_total[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is shedding requests."
      - alert: TagbahnInternalErrors
        expr: sum by (job, instance) (rate(tagbahn_calls_total{outcome="failed"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has internal errors. See its log."
      - alert: TagbahnLookupsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(tagbahn_call_seconds_bucket{operation=~"discover|tagDiscover|semanticDiscover|query|(GET|POST) /v1/(lookups|matches|query|services/.name./instances)"}[5m]))) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Over 1% of the lookups at {{ $labels.instance }} take more than 50 ms."
      - alert: TagbahnReplicationLossy
        expr: rate(tagbahn_repair_copies_total[10m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps repairing copies, so replication messages are being lost."
      - alert: TagbahnFileDescriptorsLow
        expr: process_files_open_files / process_files_max_files > 0.8 and on (job, instance) tagbahn_ready
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of file descriptors."
