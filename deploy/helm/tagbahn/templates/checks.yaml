{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- /* Rejects values that the schema allows, but that cannot work together or would have no effect. */ -}}

{{- $name := include "tagbahn.name" . }}
{{- if or (gt (len $name) 52) (not (regexMatch "^[a-z][-a-z0-9]*$" $name)) }}
  {{- fail (printf "%s must start with a letter and have at most 52 letters, digits and hyphens; choose another release name" $name) }}
{{- end }}

{{- /* A parent chart's condition skips this chart, so it is rendered with enabled=false only if there is no such condition. */}}
{{- if eq (toString .Values.enabled) "false" }}
  {{- fail "enabled=false has an effect only as a parent chart's condition; add 'condition: tagbahn.enabled' to the dependency" }}
{{- end }}

{{- $managed := list "node.id" "node.listen" "node.advertise" "node.data-dir" "node.zone" "node.region" "cluster.seeds" "cluster.listen"
  "cluster.keys-dir" "tls.cert" "tls.key" "http.listen" "dns.listen" "dns.namespaces" "access.mode" "access.anonymous" "access.anonymous-namespaces" }}
{{- range $key, $_ := .Values.nodes.settings }}
  {{- if has $key $managed }}
    {{- fail (printf "nodes.settings: the chart sets %s itself; remove it, and see values.yaml for the matching value" $key) }}
  {{- end }}
{{- end }}
{{- if hasKey .Values.nodes.settings "tls.client-ca" }}
  {{- fail "nodes.settings: tls.client-ca is not supported, because the kubelet's probes have no client certificate" }}
{{- end }}
{{- if and (hasKey .Values.nodes.settings "cluster.name") (not .Values.keys.existingSecret) }}
  {{- fail "nodes.settings: cluster.name needs keys.existingSecret, with keys from 'tagbahn keys init --cluster NAME'" }}
{{- end }}

{{- if and .Values.tls.existingSecret (or .Values.tls.extraDnsNames .Values.tls.extraIpAddresses) }}
  {{- fail "tls.extraDnsNames and tls.extraIpAddresses do not apply to tls.existingSecret; add the names to your certificate" }}
{{- end }}
{{- if not (or .Values.tls.privateCa .Values.tls.existingSecret) }}
  {{- fail "tls.privateCa=false needs tls.existingSecret, because the generated certificate has a private CA" }}
{{- end }}

{{- with .Values.anonymousRead }}
  {{- if not (or (has "default" .) (has "*" .)) }}
    {{- fail "anonymousRead must include default, because anonymous reads always cover that namespace" }}
  {{- end }}
{{- end }}
{{- if and .Values.dns.enabled (not .Values.dns.namespaces) (not .Values.anonymousRead) }}
  {{- fail "dns.enabled needs dns.namespaces or anonymousRead, because DNS queries carry no token; for example, --set 'dns.namespaces={default}'" }}
{{- end }}

{{- with .Values.router }}
  {{- if and .enabled .allowAnyTarget (ne .service.type "ClusterIP") }}
    {{- fail "router.allowAnyTarget would expose every service outside the cluster; set it to false and list router.routes" }}
  {{- end }}
  {{- if and .enabled (not .allowAnyTarget) (not .routes) }}
    {{- fail "the router has no targets; list router.routes, or set router.allowAnyTarget" }}
  {{- end }}
{{- end }}

{{- if and .Values.metrics.podMonitor.enabled (not .Values.metrics.enabled) }}
  {{- fail "metrics.podMonitor.enabled needs metrics.enabled" }}
{{- end }}
{{- if and (.Values.metrics.prometheusRule).enabled (not .Values.metrics.podMonitor.enabled) }}
  {{- fail "metrics.prometheusRule.enabled needs metrics.podMonitor.enabled" }}
{{- end }}
{{- if and .Values.networkPolicy.clients (not .Values.networkPolicy.enabled) }}
  {{- fail "networkPolicy.clients needs networkPolicy.enabled" }}
{{- end }}
{{- range $component := list "router" "importer" "metrics" }}
  {{- with (get $.Values $component).token }}
    {{- if and .allow .existingSecret }}
      {{- fail (printf "%s.token.allow does not apply to %s.token.existingSecret; set only one" $component $component) }}
    {{- end }}
  {{- end }}
{{- end }}
