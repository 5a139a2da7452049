{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.networkPolicy.enabled }}
{{- $name := include "tagbahn.name" . }}
{{- $clients := .Values.networkPolicy.clients -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 21301}, {port: 21301, protocol: UDP}]
      from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: {{ $name }}}
    - ports:
        - {port: 21300}
        - {port: 8500}
        {{- if .Values.dns.enabled }}
        - {port: 8600}
        - {port: 8600, protocol: UDP}
        {{- end }}
      {{- with $clients }}
      from:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [{{ $name }}, {{ $name }}-router, {{ $name }}-importer]}
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- range $component, $ports := dict "router" (list 3000 3001) "importer" (list 3001) }}
{{- if (get $.Values $component).enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-{{ $component }}
  labels:
    {{- include "tagbahn.labels" (printf "%s-%s" $name $component) | nindent 4 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}-{{ $component }}}
  policyTypes: [Ingress]
  ingress:
    - ports:
        {{- range $ports }}
        - {port: {{ . }}}
        {{- end }}
      {{- with $clients }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
