{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- /* The key is absent after `helm upgrade --reuse-values` from an earlier release. */ -}}
{{- if (.Values.metrics.prometheusRule).enabled }}
{{- $name := include "tagbahn.name" . -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels:
    {{- include "tagbahn.labels" $name | fromYaml | merge (deepCopy (.Values.metrics.prometheusRule.labels | default dict)) | toYaml | nindent 4 }}
spec:
  {{- /* The Prometheus Operator names a job after its PodMonitor. */}}
  {{- .Files.Get "files/alerts.yaml" | replace ".*tagbahn(" (printf "%s/%s(" .Release.Namespace $name) | fromYaml | toYaml | nindent 2 }}
{{- end }}
