{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{/*
The JVM options of the nodes. Growing the heap would slow the return of a large fleet after a restart, so a node that requests
at least 1 GiB starts with half of that as its heap. Options that size the heap, or a file that might, turn this off.
*/}}
{{- define "tagbahn.nodeJvmOptions" -}}
{{- $request := .resources.requests | default dict | dig "memory" "" | toString }}
{{- $unit := regexFind "[A-Za-z]*$" $request }}
{{- $unitBytes := get (dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824) $unit | default 0 }}
{{- $mebibytes := div (mulf (trimSuffix $unit $request | float64) $unitBytes | int64) 1048576 }}
{{- if and (ge $mebibytes 1024) (not (regexMatch "-Xm[nsx]|HeapSize|AggressiveHeap|RAM|NewSize|NewRatio|@|OptionsFile|Flags=" .jvmOptions)) }}
  {{- printf "-Xms%dm -Xmn40m " (div $mebibytes 2) }}
{{- end }}
{{- .jvmOptions }}
{{- end }}

{{/* The pod template of the nodes. */}}
{{- define "tagbahn.nodeTemplate" -}}
{{- $name := include "tagbahn.name" . }}
{{- $nodes := .Values.nodes }}
{{- $domain := printf "%s-nodes.$(POD_NAMESPACE).svc.%s" $name .Values.clusterDomain }}
{{- $tokens := include "tagbahn.tokens" . | fromJson }}
{{- /* A new token changes these annotations, which restarts the pods and so runs their init containers. */}}
{{- $annotations := deepCopy $nodes.podAnnotations }}
{{- range $component, $token := $tokens }}
  {{- with $token.text }}
    {{- $_ := set $annotations (printf "tagbahn.io/%s-token-id" $component) (substr 4 14 .) }}
  {{- end }}
{{- end -}}
metadata:
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
    {{- with $nodes.podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: false
  # Longer than cluster.handover + node.drain.
  terminationGracePeriodSeconds: {{ $nodes.terminationGracePeriodSeconds }}
  {{- include "tagbahn.pod" (list . $nodes) | nindent 2 }}
  {{- include "tagbahn.spread" (list $name $nodes.zoneSpread) | nindent 2 }}
  {{- with $tokens }}
  # Each of these leaves the hash of one token in the data directory, where the node picks it up.
  initContainers:
    {{- range $component, $token := . }}
    - name: {{ $component }}-token
      {{- include "tagbahn.container" (list $ $nodes) | nindent 6 }}
      args:
        - token
        - bootstrap
        - --data-dir=/var/lib/tagbahn
        - --in=/etc/tagbahn/token/token
        - --note={{ $name }}-{{ $component }}
        {{- range $token.rules }}
        - {{ include "tagbahn.literal" (printf "--allow=%s" .) }}
        {{- end }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/tagbahn}
        - {name: {{ $component }}-token, mountPath: /etc/tagbahn/token, readOnly: true}
    {{- end }}
  {{- end }}
  containers:
    - name: node
      {{- include "tagbahn.container" (list . $nodes) | nindent 6 }}
      args:
        - serve
        - --id=$(POD_NAME)
        - --listen=0.0.0.0:21300
        - --advertise=$(POD_NAME).{{ $domain }}:21300
        # Always three, so that a change of the number of nodes restarts none of them.
        {{- range until 3 }}
        - --seed={{ $name }}-{{ . }}.{{ $domain }}:21300
        {{- end }}
        - --data-dir=/var/lib/tagbahn
        - --set=node.zone=$(NODE_ZONE)
        - --set=node.region=$(NODE_REGION)
        - --set=cluster.keys-dir=/etc/tagbahn/keys
        - --set=tls.cert=/etc/tagbahn/tls/tls.crt
        - --set=tls.key=/etc/tagbahn/tls/tls.key
        - --set=access.mode=tokens
        - --set=http.listen=0.0.0.0:8500
        # The Service sends no heartbeats here until the readiness probe's initial delay has passed.
        - --set=lease.startup-delay=55s
        {{- with .Values.anonymousRead }}
        - --set=access.anonymous=read
        {{- with without . "default" }}
        - --set=access.anonymous-namespaces={{ has "*" . | ternary "*" (join "," .) }}
        {{- end }}
        {{- end }}
        {{- if .Values.dns.enabled }}
        - --set=dns.listen=0.0.0.0:8600
        {{- with .Values.dns.namespaces }}
        - --set=dns.namespaces={{ has "*" . | ternary "*" (join "," .) }}
        {{- end }}
        {{- end }}
        {{- range $key, $value := $nodes.settings }}
        - {{ include "tagbahn.literal" (printf "--set=%s=%s" $key (kindIs "string" $value | ternary $value (toJson $value))) }}
        {{- end }}
      env:
        # Cache DNS results for 5 s instead of 30 s.
        - name: TAGBAHN_JVM_OPTS
          value: {{ include "tagbahn.literal" (printf "-Dsun.net.inetaddr.ttl=5 %s" (include "tagbahn.nodeJvmOptions" $nodes) | trim) }}
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        {{- include "tagbahn.localityVariables" . | nindent 8 }}
        # For tagbahn commands that run in the pod. Every node's certificate covers this name.
        - name: TAGBAHN_REGISTRY
          value: $(POD_NAME).{{ $domain }}:21300
        {{- include "tagbahn.trustVariable" . | nindent 8 }}
      ports:
        - {name: thrift, containerPort: 21300}
        - {name: members, containerPort: 21301}
        - {name: gossip, containerPort: 21301, protocol: UDP}
        - {name: http, containerPort: 8500}
        {{- if .Values.dns.enabled }}
        - {name: dns, containerPort: 8600, protocol: UDP}
        - {name: dns-tcp, containerPort: 8600}
        {{- end }}
      startupProbe:
        httpGet: {path: /health/live, port: http, scheme: HTTPS}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 60
      livenessProbe:
        httpGet: {path: /health/live, port: http, scheme: HTTPS}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      # A node is ready once it has copied its share of the data.
      readinessProbe:
        httpGet: {path: /health/ready, port: http, scheme: HTTPS}
        # A restarted pod has a new address, and the next pod must not stop until the other nodes have found it. The old
        # address is cached by the cluster's DNS (usually 30 s), then the JVM (5 s), then the node (10 s).
        # minReadySeconds would not do: evictions ignore it, and so may rollouts of Parallel pods (kubernetes#119234).
        initialDelaySeconds: 50
        periodSeconds: 2
        timeoutSeconds: 5
      volumeMounts:
        - {name: data, mountPath: /var/lib/tagbahn}
        - {name: tmp, mountPath: /tmp}
        - {name: keys, mountPath: /etc/tagbahn/keys, readOnly: true}
        - {name: tls, mountPath: /etc/tagbahn/tls, readOnly: true}
  volumes:
    - name: tmp
      emptyDir: {}
    - name: keys
      secret: {secretName: {{ include "tagbahn.keysSecret" . | quote }}, defaultMode: 0440}
    - name: tls
      secret: {secretName: {{ include "tagbahn.tlsSecret" . | quote }}, defaultMode: 0440}
    {{- range $component, $_ := $tokens }}
    - name: {{ $component }}-token
      secret: {secretName: {{ include "tagbahn.tokenSecret" (list $ $component) | quote }}, defaultMode: 0440}
    {{- end }}
{{- end }}
