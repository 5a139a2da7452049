# SPDX-License-Identifier: Apache-2.0
#
# Prometheus alerts for Tagbahn. They need scrapes of /metrics and of /metrics/services, in jobs whose names end in
# "tagbahn" and "tagbahn-services". The jobs of routers and importers end in "tagbahn-router" and "tagbahn-importer". See
# docs/guides/monitoring.md.
#
# docs/reference/alerts.md is generated from the annotations. A command never includes a name that a service or a caller
# has chosen, because operators paste it into a shell.
groups:
  - name: tagbahn-services
    rules:
      - alert: TagbahnCallersUnmet
        # One alert for each service, however many queries used to find it. If no service is known, the query stands in for it.
        expr: >-
          max by (job, namespace, service) (tagbahn_service_unmet_callers) > 0
          or label_replace(max by (job, namespace, query) (tagbahn_unmet_callers) > 0, "service", "$1", "query", "(.*)")
          unless on (job, namespace) tagbahn_service_unmet_callers > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Callers that used to find {{ $labels.service }} in {{ $labels.namespace }} now find no instance."
          command: "tagbahn services --namespace {{ $labels.namespace }}"
          description: "The instances crashed, fail their checks, were drained or have weight 0. A service that is not listed has deregistered. `tagbahn callers --unmet` names the callers in a namespace. If you are retiring the service, resume it until its callers have moved."
          runbook_url: docs/reference/alerts.md#tagbahncallersunmet
      - alert: TagbahnConceptUnavailable
        expr: max by (job, namespace, concept, service, cause) (tagbahn_concept_unavailable{cause=~"lost|failing"}) == 1
        labels: {severity: warning}
        annotations:
          summary: "No instance offers {{ $labels.concept }} in {{ $labels.namespace }}, because {{ $labels.service }} is {{ $labels.cause }}."
          command: "tagbahn services --namespace {{ $labels.namespace }}"
          description: "The service has crashed or fails its checks, and no other service offers the concept. Only the narrowest concept is reported; broader ones may be empty too."
          runbook_url: docs/reference/alerts.md#tagbahnconceptunavailable
      - alert: TagbahnServiceLost
        expr: max by (job, namespace, service) (tagbahn_service_lost) == 1
        labels: {severity: critical}
        annotations:
          summary: "The last instance of {{ $labels.service }} in {{ $labels.namespace }} expired."
          command: "tagbahn services --namespace {{ $labels.namespace }}"
          description: "The process crashed, cannot reach the registry, or has a token that was revoked. If it was stopped on purpose, deregister its last instance to end the alert."
          runbook_url: docs/reference/alerts.md#tagbahnservicelost
      - alert: TagbahnServiceFailing
        expr: max by (job, namespace, service) (tagbahn_service_instances{status="failing"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Instances of {{ $labels.service }} in {{ $labels.namespace }} fail their health check."
          command: "tagbahn instances --namespace {{ $labels.namespace }}"
          description: "The process hangs or reports an error, the check has the wrong port or path, or a firewall blocks the nodes' probes."
          runbook_url: docs/reference/alerts.md#tagbahnservicefailing
      - alert: TagbahnImportStale
        expr: min by (job, namespace, import) (tagbahn_import_age_seconds) > 60
        labels: {severity: warning}
        annotations:
          summary: "The import {{ $labels.import }} has not confirmed its copies in {{ $labels.namespace }} for a minute."
          command: "journalctl -u 'tagbahn-import@*'"
          description: "The importer has stopped, cannot reach its source, or has expired credentials. Its copies may be out of date, and will expire."
          runbook_url: docs/reference/alerts.md#tagbahnimportstale
      - alert: TagbahnSeriesOmitted
        expr: max by (job) (tagbahn_service_series_omitted) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "/metrics/services is at its limit."
          command: "tagbahn services --all-namespaces"
          description: "There are too many services and concepts for one scrape. Scrape each namespace separately, with the parameter `ns`."
          runbook_url: docs/reference/alerts.md#tagbahnseriesomitted
  - name: tagbahn-nodes
    rules:
      - alert: TagbahnScrapeFailing
        expr: up{job=~".*tagbahn(-services|-router|-importer)?"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is down, or rejects the scrapes of {{ $labels.job }}."
          command: "tagbahn members"
          description: "The process is down or has stalled, or Prometheus has an expired token or the wrong CA. Prometheus shows the error on its page of targets."
          runbook_url: docs/reference/alerts.md#tagbahnscrapefailing
      - alert: TagbahnMemberUnreachable
        expr: tagbahn_members{state=~"suspect|dead"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach all members."
          command: "tagbahn members"
          description: "A node has crashed or lacks CPU, or the network drops TCP or UDP on the cluster port. The other nodes keep serving."
          runbook_url: docs/reference/alerts.md#tagbahnmemberunreachable
      - alert: TagbahnVoterAbsent
        expr: tagbahn_voters_absent > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach all voters."
          command: "tagbahn members"
          description: "A voter is down or cut off, so the cluster tolerates fewer further failures. Start it again, or add a new node, which takes over its vote."
          runbook_url: docs/reference/alerts.md#tagbahnvoterabsent
      - alert: TagbahnNoMajority
        expr: 2 * tagbahn_voters_absent >= tagbahn_voters and tagbahn_voters > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not reach a majority of the voters, so durable writes fail."
          command: "tagbahn members"
          description: "Half of the voters or more are down or cut off. Lookups and leases still work, but results are marked as incomplete. Start those nodes, or list them in `cluster.lost-nodes` if they are gone for good."
          runbook_url: docs/reference/alerts.md#tagbahnnomajority
      - alert: TagbahnNodeNotReady
        expr: tagbahn_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot join or copy its data."
          command: "tagbahn members"
          description: "The node cannot reach its seeds or a member, or has a different cluster name or key. Its log says what it is waiting for."
          runbook_url: docs/reference/alerts.md#tagbahnnodenotready
      - alert: TagbahnThreadStalled
        expr: tagbahn_threads_stalled > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A thread of {{ $labels.instance }} has stalled."
          command: "journalctl -u tagbahn"
          description: "The thread is blocked on a disk or a lock. The log has its stack. Save the stack for a bug report, and restart the process."
          runbook_url: docs/reference/alerts.md#tagbahnthreadstalled
      - alert: TagbahnLogLinesDropped
        expr: increase(tagbahn_log_lines_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is dropping log lines, because its output is not being read."
          command: "systemctl status systemd-journald"
          description: "The log collector or the container runtime hangs or is too slow. Requests and `audit.log` are not affected."
          runbook_url: docs/reference/alerts.md#tagbahnloglinesdropped
      - alert: TagbahnCertificateExpiring
        expr: tagbahn_certificate_expiry_timestamp_seconds - time() < 14 * 86400 unless tagbahn_certificate_expiry_timestamp_seconds - time() > tagbahn_certificate_lifetime_seconds / 4
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} for {{ $labels.port }} expires within 14 days, and is in the last quarter of its lifetime."
          command: "journalctl -u tagbahn"
          description: "The certificate or one of its issuers was not renewed, or the node has rejected the new files and logged why. Replace the files; the node reloads them without a restart."
          runbook_url: docs/reference/alerts.md#tagbahncertificateexpiring
      - alert: TagbahnTokenExpiring
        expr: min by (job) (tagbahn_token_expiry_timestamp_seconds{lifetime="long"}) - time() < 3 * 86400
        labels: {severity: warning}
        annotations:
          summary: "A token expires within 3 days."
          command: "tagbahn token list"
          description: "A long-lived token was not rotated. Create a new token, move it over the file of the old one, and then revoke the old one."
          runbook_url: docs/reference/alerts.md#tagbahntokenexpiring
      - alert: TagbahnDiskFailing
        expr: tagbahn_disk_unsaved_files > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full or failing."
          command: "df -h /var/lib/tagbahn"
          description: "The data directory is full, read-only or has the wrong owner. The node keeps its changes in memory, and saves them once the disk works. Do not restart it before then."
          runbook_url: docs/reference/alerts.md#tagbahndiskfailing
      - alert: TagbahnNamespaceNearlyFull
        expr: tagbahn_namespace_instances / tagbahn_namespace_instances_max > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The namespace {{ $labels.namespace }} has over 90% of the instances that it allows."
          command: "tagbahn services --namespace {{ $labels.namespace }}"
          description: "The namespace has grown, or a service registers a new id at every start. At the limit, new instances are refused. Deregister unused instances, or raise the limit."
          runbook_url: docs/reference/alerts.md#tagbahnnamespacenearlyfull
      - alert: TagbahnExpiryPaused
        expr: tagbahn_leases_held == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has paused the expiry of lapsed leases."
          command: "tagbahn members"
          description: "Either a node is short of CPU and has kept heartbeats waiting, or a network fault or a failed zone has cut many services off from the registry. The log says which. Lookups may return dead instances until heartbeats return or the pause ends."
          runbook_url: docs/reference/alerts.md#tagbahnexpirypaused
      - alert: TagbahnRequestsShed
        expr: sum by (job, instance) (rate(tagbahn_signals_total[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is shedding requests."
          command: "tagbahn callers --since 5m"
          description: "The node lacks CPU, or a caller polls too often or exceeds its quota. The label `decision` of `tagbahn_admission_total` tells which."
          runbook_url: docs/reference/alerts.md#tagbahnrequestsshed
      - alert: TagbahnInternalErrors
        expr: sum by (job, instance) (rate(tagbahn_calls_total{outcome="failed"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has internal errors."
          command: "journalctl -u tagbahn"
          description: "A request has hit a bug or a failing disk. The log has the stack trace, which belongs in a bug report."
          runbook_url: docs/reference/alerts.md#tagbahninternalerrors
      - alert: TagbahnLookupsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(tagbahn_call_seconds_bucket{operation=~"discover|tagDiscover|semanticDiscover|query|(GET|POST) /v1/(lookups|matches|query|services/.name./instances)"}[5m]))) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Over 1% of the lookups at {{ $labels.instance }} take more than 50 ms."
          command: "tagbahn members"
          description: "The node lacks CPU or heap, another node responds slowly, or callers send very broad queries. Check load, CPU steal and GC pauses."
          runbook_url: docs/reference/alerts.md#tagbahnlookupsslow
      - alert: TagbahnReplicationLossy
        expr: rate(tagbahn_repair_copies_total[10m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps repairing copies, so replication messages are being lost."
          command: "tagbahn members"
          description: "The network between the nodes loses messages, or one node is overloaded. Until a copy is repaired, nodes may give different results."
          runbook_url: docs/reference/alerts.md#tagbahnreplicationlossy
      - alert: TagbahnRegistryAlmostFull
        expr: tagbahn_registration_bytes{kind="used"} / ignoring (kind) tagbahn_registration_bytes{kind="limit"} >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Registrations take {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}."
          command: "tagbahn services -A"
          description: "At 100%, the registry refuses new instances and tags. Stop a runaway client, or raise the heap with `-Xmx`, and `limits.bytes` if it is set."
          runbook_url: docs/reference/alerts.md#tagbahnregistryalmostfull
      - alert: TagbahnFileDescriptorsLow
        expr: process_files_open_files / process_files_max_files > 0.8 and on (job, instance) tagbahn_ready
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of file descriptors."
          command: "ss -tn state established"
          description: "A client opens connections without closing them, or the limit is too low for the number of clients. Fix the client, or raise `LimitNOFILE`."
          runbook_url: docs/reference/alerts.md#tagbahnfiledescriptorslow
  - name: tagbahn-routers
    rules:
      - alert: TagbahnRouterErrors
        expr: >-
          sum by (job, target) (rate(tagbahn_router_requests_total{status=~"5..|timeout|busy|declined|unexpected|network|unhealthy"}[2m]))
          / sum by (job, target) (rate(tagbahn_router_requests_total[2m])) > 0.05
          and on (job, target) max by (job, target) (tagbahn_router_instances) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "Over 5% of the routed calls to {{ $labels.target }} fail, although it has instances."
          command: "tagbahn instances"
          description: "The instances return errors, are too slow, or cannot be reached from the router. The router's access log has the status and the instance of each call."
          runbook_url: docs/reference/alerts.md#tagbahnroutererrors
      - alert: TagbahnRouterTargetEmpty
        expr: >-
          max by (job, instance, target) (tagbahn_router_instances) == 0
          and sum by (job, instance, target) (rate(tagbahn_router_requests_total[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} receives calls for {{ $labels.target }}, which has no instances."
          command: "tagbahn services"
          description: "The route or the caller names a service that does not exist in the router's namespace, or the route's filter excludes every instance."
          runbook_url: docs/reference/alerts.md#tagbahnroutertargetempty
      - alert: TagbahnRouterTermOutdated
        expr: max by (job, target) (tagbahn_router_term_warnings) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The route to {{ $labels.target }} uses a term that is deprecated or unknown."
          command: "journalctl -u tagbahn-router"
          description: "A concept was renamed or removed, or the route misspells it. Correct the route before you restart the router, because a new watch may be refused."
          runbook_url: docs/reference/alerts.md#tagbahnroutertermoutdated
      - alert: TagbahnRouterReloadFailing
        expr: increase(tagbahn_router_reload_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has rejected its changed routes file, and keeps its previous routes."
          command: "journalctl -u tagbahn-router"
          description: "The file has an error or cannot be read. The log names the line. Correct it before you restart the router, which would not start with it."
          runbook_url: docs/reference/alerts.md#tagbahnrouterreloadfailing
      - alert: TagbahnRouterCertificateExpiring
        expr: tagbahn_router_certificate_expiry_timestamp_seconds - time() < 14 * 86400 unless tagbahn_router_certificate_expiry_timestamp_seconds - time() > tagbahn_router_certificate_lifetime_seconds / 4
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} for {{ $labels.peer }} expires within 14 days, and is in the last quarter of its lifetime."
          command: "journalctl -u tagbahn-router"
          description: "The certificate or one of its issuers was not renewed, or the router has rejected the new files and logged why. Replace the files; the router reloads them without a restart."
          runbook_url: docs/reference/alerts.md#tagbahnroutercertificateexpiring
