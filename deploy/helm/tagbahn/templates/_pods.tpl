{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{/* Quotes an argument or a variable's value, in which Kubernetes would expand $(NAME). */}}
{{- define "tagbahn.literal" -}}
{{ replace "$" "$$" . | quote }}
{{- end }}

{{/* The fields that all pods share. Takes the root context and the component's values. */}}
{{- define "tagbahn.pod" -}}
{{- $root := first . }}{{ $values := last . }}
{{- $context := $root.Values.podSecurityContext }}
{{- if and $root.Values.adaptToOpenShift ($root.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
  {{- range $key := list "runAsUser" "runAsGroup" "fsGroup" }}
    {{- if eq (get $context $key | int) 10001 }}{{ $context = omit $context $key }}{{ end }}
  {{- end }}
{{- end -}}
enableServiceLinks: false
securityContext:
  {{- toYaml $context | nindent 2 }}
{{- with $root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key, $value := pick $values "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ toYaml (dict $key $value) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. Takes the root context and the component's values. */}}
{{- define "tagbahn.container" -}}
{{- $root := first . }}{{ $values := last . -}}
image: {{ printf "%s:%s" $root.Values.image.repository ($root.Values.image.tag | default $root.Chart.AppVersion) | quote }}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
resources:
  {{- toYaml $values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Spreads a workload over zones and machines. Takes its name and the policy for zones. */}}
{{- define "tagbahn.spread" -}}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: {{ last . }}
    labelSelector:
      matchLabels: {app.kubernetes.io/name: {{ first . }}}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {app.kubernetes.io/name: {{ first . }}}
{{- end }}

{{- define "tagbahn.localityVariables" -}}
# Kubernetes 1.35 and newer copy these labels from the pod's machine. Without them, the values are empty.
- name: NODE_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
- name: NODE_REGION
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/region']"}}
{{- end }}

{{/* Makes the tagbahn command trust the nodes' certificate. */}}
{{- define "tagbahn.trustVariable" -}}
{{- if .Values.tls.privateCa -}}
- {name: TAGBAHN_TLS_CA, value: /etc/tagbahn/tls/ca.crt}
{{- else -}}
- {name: TAGBAHN_TLS, value: "true"}
{{- end }}
{{- end }}

{{/* The next three templates connect the router or the importer to the nodes. They take the root context and the component. */}}
{{- define "tagbahn.clientVariables" -}}
{{- $root := first . -}}
- {name: TAGBAHN_REGISTRY, value: "{{ include "tagbahn.host" $root }}:21300"}
- {name: TAGBAHN_TOKEN_FILE, value: /etc/tagbahn/token/token}
{{ include "tagbahn.trustVariable" $root }}
- name: TAGBAHN_JVM_OPTS
  value: {{ include "tagbahn.literal" (printf "-Dsun.net.inetaddr.ttl=5 %s" (get $root.Values (last .)).jvmOptions | trim) }}
{{- end }}

{{- define "tagbahn.clientMounts" -}}
- {name: tmp, mountPath: /tmp}
- {name: token, mountPath: /etc/tagbahn/token, readOnly: true}
{{- if (first .).Values.tls.privateCa }}
- {name: tls, mountPath: /etc/tagbahn/tls, readOnly: true}
{{- end }}
{{- end }}

{{- define "tagbahn.clientVolumes" -}}
- name: tmp
  emptyDir: {}
- name: token
  secret: {secretName: {{ include "tagbahn.tokenSecret" . | quote }}, defaultMode: 0440}
{{- if (first .).Values.tls.privateCa }}
# Only the CA's certificate, and not the nodes' key.
- name: tls
  secret:
    secretName: {{ include "tagbahn.tlsSecret" (first .) | quote }}
    items: [{key: ca.crt, path: ca.crt}]
{{- end }}
{{- end }}

{{/* The start of a Service. Takes its name and its values. */}}
{{- define "tagbahn.service" -}}
{{- $values := last . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ first . }}
  labels:
    {{- include "tagbahn.labels" (first .) | nindent 4 }}
  {{- with $values.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- range $key, $value := omit $values "annotations" }}
  {{- if $value }}
  {{- toYaml (dict $key $value) | nindent 2 }}
  {{- end }}
  {{- end }}
{{- end }}

{{/* The start of a Deployment, up to the shared fields of its pods. Takes the root context and the component. */}}
{{- define "tagbahn.deployment" -}}
{{- $root := first . }}{{ $values := get $root.Values (last .) }}
{{- $name := printf "%s-%s" (include "tagbahn.name" $root) (last .) -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
spec:
  replicas: {{ $values.replicas }}
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
  template:
    metadata:
      labels:
        {{- include "tagbahn.labels" $name | nindent 8 }}
        {{- with $values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with $values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "tagbahn.pod" (list $root $values) | nindent 6 }}
      {{- include "tagbahn.spread" (list $name "ScheduleAnyway") | nindent 6 }}
{{- end }}

{{/* The router and the importer fail /health while they wait for another system, which a restart would not help. */}}
{{- define "tagbahn.adminProbes" -}}
startupProbe:
  tcpSocket: {port: admin}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 60
livenessProbe:
  httpGet: {path: /health/live, port: admin}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /health, port: admin}
  periodSeconds: 2
  timeoutSeconds: 5
{{- end }}
