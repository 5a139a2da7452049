{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- /* Each Secret is generated once and then read back from the cluster. Like the volumes, it outlives the release. */ -}}
{{- /* A rendering that cannot read them has none, because new ones would replace the keys of a running cluster. */ -}}

{{- define "tagbahn.secret" -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ . }}
  labels:
    {{- include "tagbahn.labels" (trunc 63 . | trimSuffix "-") | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
{{- end }}

{{- $name := include "tagbahn.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $connected := include "tagbahn.connected" . }}
{{- $tokens := include "tagbahn.tokens" . | fromJson }}

{{- if and (not $connected) (or $tokens (not .Values.keys.existingSecret) (not .Values.tls.existingSecret)) }}
# This rendering has no Secrets, and its pods wait until they exist. To create the missing ones, run this with the same values:
#
#   helm template {{ .Release.Name }} CHART -n {{ $namespace }} --dry-run=server --take-ownership --show-only templates/secrets.yaml |
#       kubectl -n {{ $namespace }} apply --server-side -f -
{{- end }}

{{- if and $connected (not .Values.keys.existingSecret) }}
{{- $secret := include "tagbahn.keysSecret" . }}
---
{{ include "tagbahn.secret" $secret }}
data:
  {{- with (lookup "v1" "Secret" $namespace $secret).data }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  {{- /* The CA's key is discarded, so that nobody can issue another node certificate. */}}
  {{- $authority := genCA "Tagbahn cluster CA" 3650 }}
  {{- $node := genSignedCert "Tagbahn node" nil (list "tagbahn.nodes.tagbahn.invalid") 3650 $authority }}
  ca.pem: {{ b64enc $authority.Cert }}
  gossip.keys: {{ randBytes 32 | b64enc }}
  node.key: {{ b64enc $node.Key }}
  node.pem: {{ b64enc $node.Cert }}
  {{- end }}
{{- end }}

{{- if and $connected (not .Values.tls.existingSecret) }}
{{- $secret := include "tagbahn.tlsSecret" . }}
{{- $stored := lookup "v1" "Secret" $namespace $secret }}
{{- $storedNames := dig "metadata" "annotations" "tagbahn.io/names" "" $stored }}
{{- if and $stored (not $storedNames) }}
  {{- fail (printf "the Secret %s holds a certificate that the chart did not generate; set tls.existingSecret=%s" $secret $secret) }}
{{- end }}
{{- $authority := dict }}
{{- with (lookup "v1" "Secret" $namespace (printf "%s-ca" $name)).data }}
  {{- $authority = buildCustomCert (get . "tls.crt") (get . "tls.key") }}
{{- else }}
  {{- $authority = genCA "Tagbahn CA" 3650 }}
{{- end }}
{{- $host := include "tagbahn.host" . }}
{{- $hosts := concat (list $name (printf "%s.%s" $name $namespace) $host (printf "%s.%s" $host .Values.clusterDomain)
  (printf "*.%s-nodes.%s.svc.%s" $name $namespace .Values.clusterDomain) "localhost") .Values.tls.extraDnsNames }}
{{- $addresses := concat (list "127.0.0.1" "::1") .Values.tls.extraIpAddresses }}
{{- $names := concat $hosts $addresses | join "," }}
---
# No pod mounts this Secret. It lets an upgrade issue a certificate with other names that clients already trust.
{{ include "tagbahn.secret" (printf "%s-ca" $name) }}
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $authority.Cert }}
  tls.key: {{ b64enc $authority.Key }}
---
{{ include "tagbahn.secret" $secret }}
    tagbahn.io/names: {{ quote $names }}
type: kubernetes.io/tls
data:
  {{- if and (eq $storedNames $names) (eq (dig "data" "ca.crt" "" $stored) (b64enc $authority.Cert)) }}
  {{- toYaml $stored.data | nindent 2 }}
  {{- else }}
  {{- $certificate := genSignedCert $name $addresses $hosts 3650 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}

{{- range $component, $token := $tokens }}
{{- if $connected }}
---
{{ include "tagbahn.secret" (include "tagbahn.tokenSecret" (list $ $component)) }}
    tagbahn.io/rules: {{ toJson $token.rules | quote }}
data:
  token: {{ b64enc $token.text }}
{{- end }}
{{- end }}
