{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{/* The name of the nodes' resources, and the prefix of all others. */}}
{{- define "tagbahn.name" -}}
{{ .Release.Name }}{{ if not (contains "tagbahn" .Release.Name) }}-tagbahn{{ end }}
{{- end }}

{{/* The host name of the Service for clients. */}}
{{- define "tagbahn.host" -}}
{{ include "tagbahn.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "tagbahn.keysSecret" -}}
{{ .Values.keys.existingSecret | default (printf "%s-keys" (include "tagbahn.name" .)) }}
{{- end }}

{{- define "tagbahn.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "tagbahn.name" .)) }}
{{- end }}

{{/* Takes the root context and a component: router, importer or metrics. */}}
{{- define "tagbahn.tokenSecret" -}}
{{- $root := first . }}{{ $component := last . -}}
{{ (get $root.Values $component).token.existingSecret | default (printf "%s-%s-token" (include "tagbahn.name" $root) $component) }}
{{- end }}

{{/*
Takes the name of a workload. Selectors use only the first label: a StatefulSet's selector is immutable, and released manifests
have this one.
*/}}
{{- define "tagbahn.labels" -}}
app.kubernetes.io/name: {{ . }}
app.kubernetes.io/part-of: tagbahn
{{- end }}
