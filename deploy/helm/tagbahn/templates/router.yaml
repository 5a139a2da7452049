{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.router.enabled }}
{{- $name := printf "%s-router" (include "tagbahn.name" .) }}
{{- $router := .Values.router }}
{{- $component := list . "router" -}}
{{ include "tagbahn.service" (list $name $router.service) }}
  selector: {app.kubernetes.io/name: {{ $name }}}
  ports:
    - {name: http, port: 80, targetPort: proxy}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
{{- with $router.routes }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
data:
  routes.yaml: {{ toYaml (dict "routes" .) | quote }}
{{- end }}
---
{{ include "tagbahn.deployment" $component }}
      automountServiceAccountToken: false
      # Longer than the preStop hook and --drain-timeout together.
      terminationGracePeriodSeconds: 45
      containers:
        - name: router
          {{- include "tagbahn.container" (list . $router) | nindent 10 }}
          args:
            - route
            - --listen=0.0.0.0:3000
            - --admin=0.0.0.0:3001
            - --namespace={{ $router.namespace }}
            {{- if $router.routes }}
            - --routes=/etc/tagbahn/routes/routes.yaml
            {{- end }}
            {{- if $router.allowAnyTarget }}
            - --allow-any-target
            {{- end }}
            {{- range $router.extraArgs }}
            - {{ include "tagbahn.literal" . }}
            {{- end }}
          env:
            {{- include "tagbahn.clientVariables" $component | nindent 12 }}
            - name: NODE_HOSTNAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- include "tagbahn.localityVariables" . | nindent 12 }}
          ports:
            - {name: proxy, containerPort: 3000}
            - {name: admin, containerPort: 3001}
          {{- include "tagbahn.adminProbes" . | nindent 10 }}
          # Keeps accepting connections until the Service has stopped sending them.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          volumeMounts:
            {{- include "tagbahn.clientMounts" $component | nindent 12 }}
            {{- if $router.routes }}
            - {name: routes, mountPath: /etc/tagbahn/routes, readOnly: true}
            {{- end }}
      volumes:
        {{- include "tagbahn.clientVolumes" $component | nindent 8 }}
        {{- if $router.routes }}
        - name: routes
          configMap: {name: {{ $name }}}
        {{- end }}
{{- end }}
