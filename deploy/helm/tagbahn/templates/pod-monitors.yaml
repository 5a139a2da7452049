{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.metrics.podMonitor.enabled }}
{{- $name := include "tagbahn.name" . }}
{{- $monitor := .Values.metrics.podMonitor }}
{{- range $suffix := list "" "-services" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}{{ $suffix }}
  labels:
    {{- include "tagbahn.labels" $name | fromYaml | merge (deepCopy $monitor.labels) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
  podMetricsEndpoints:
    - port: http
      scheme: https
      {{- if $suffix }}
      path: /metrics/services
      # Keeps Tagbahn's namespace from being replaced with the pod's.
      honorLabels: true
      {{- end }}
      interval: {{ $monitor.interval }}
      authorization:
        credentials: {name: {{ include "tagbahn.tokenSecret" (list $ "metrics") | quote }}, key: token}
      tlsConfig:
        serverName: {{ include "tagbahn.host" $ }}
        {{- if $.Values.tls.privateCa }}
        ca:
          secret: {name: {{ include "tagbahn.tlsSecret" $ | quote }}, key: ca.crt}
        {{- end }}
{{- end }}
{{- range $component := list "router" "importer" }}
{{- if (get $.Values $component).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-{{ $component }}
  labels:
    {{- include "tagbahn.labels" (printf "%s-%s" $name $component) | fromYaml | merge (deepCopy $monitor.labels) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}-{{ $component }}}
  podMetricsEndpoints:
    - {port: admin, interval: {{ $monitor.interval }}}
{{- end }}
{{- end }}
{{- end }}
