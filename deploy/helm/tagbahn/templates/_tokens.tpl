{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{/*
Not empty if the chart can read the cluster, which a plain `helm template` cannot. Only then does a lookup return a list, even for a
namespace that does not exist.
*/}}
{{- define "tagbahn.connected" -}}
{{ if lookup "v1" "Secret" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{/* The Tagbahn namespaces that receive the importer's copies, separated by spaces. */}}
{{- define "tagbahn.importedNamespaces" -}}
{{ .Values.importer.into | default (join " " .Values.importer.sourceNamespaces) | default "*" }}
{{- end }}

{{/* The default rule of each component's token. */}}
{{- define "tagbahn.rule.router" -}}
{{- $namespaces := list .Values.router.namespace }}
{{- range .Values.router.routes }}{{ $namespaces = append $namespaces .to.namespace }}{{ end -}}
read{{ range $namespaces | compact | uniq | sortAlpha }} namespace={{ . }}{{ end }}
{{- end }}

{{- define "tagbahn.rule.importer" -}}
{{- $namespaces := include "tagbahn.importedNamespaces" . -}}
read,register{{ if eq $namespaces "*" }},operate{{ end }}{{ range splitList " " $namespaces | sortAlpha }} namespace={{ . }}{{ end }}
{{- end }}

{{- define "tagbahn.rule.metrics" -}}
read namespace=*
{{- end }}

{{/*
Returns the generated tokens as JSON: {COMPONENT: {text, rules}}. A token is kept for as long as its rules stay the same, because
the rules of a token cannot change. The text is empty if the stored tokens cannot be read. The result is cached in .Values, so that
all templates see the same random text.
*/}}
{{- define "tagbahn.tokens" -}}
{{- if not (hasKey .Values "generatedTokens") }}
  {{- $tokens := dict }}
  {{- $connected := include "tagbahn.connected" . }}
  {{- range $component := list "router" "importer" "metrics" }}
    {{- $values := get $.Values $component }}
    {{- if and $values.enabled (not $values.token.existingSecret) }}
      {{- $rules := $values.token.allow | default (list (include (printf "tagbahn.rule.%s" $component) $)) }}
      {{- $stored := lookup "v1" "Secret" $.Release.Namespace (include "tagbahn.tokenSecret" (list $ $component)) }}
      {{- $id := randBytes 10 | b64dec | b32enc | lower | trunc 10 }}
      {{- $text := and $connected (printf "tgb_%s_%s" $id (randBytes 20 | b64dec | b32enc | lower)) }}
      {{- if eq (dig "metadata" "annotations" "tagbahn.io/rules" "" $stored) (toJson $rules) }}
        {{- $text = b64dec $stored.data.token }}
      {{- end }}
      {{- $_ := set $tokens $component (dict "text" $text "rules" $rules) }}
    {{- end }}
  {{- end }}
  {{- $_ := set .Values "generatedTokens" $tokens }}
{{- end }}
{{- toJson .Values.generatedTokens }}
{{- end }}
