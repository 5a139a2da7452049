{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := include "tagbahn.name" . -}}
{{ include "tagbahn.service" (list $name .Values.nodes.service) }}
  selector: {app.kubernetes.io/name: {{ $name }}}
  ports:
    - {name: thrift, port: 21300, targetPort: thrift}
    - {name: https, port: 8500, targetPort: http}
---
# A DNS name for each node. It includes pods that are not ready, because nodes use these names to join.
{{ include "tagbahn.service" (list (printf "%s-nodes" $name) (dict "clusterIP" "None" "publishNotReadyAddresses" true)) }}
  selector: {app.kubernetes.io/name: {{ $name }}}
  ports:
    - {name: thrift, port: 21300, targetPort: thrift}
    - {name: members, port: 21301, targetPort: members}
    - {name: gossip, port: 21301, targetPort: gossip, protocol: UDP}
{{- if .Values.dns.enabled }}
---
{{ include "tagbahn.service" (list (printf "%s-dns" $name) .Values.dns.service) }}
  selector: {app.kubernetes.io/name: {{ $name }}}
  ports:
    - {name: dns, port: 53, targetPort: dns, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: dns-tcp}
{{- end }}
