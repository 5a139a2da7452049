{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if .Values.importer.enabled }}
{{- $name := printf "%s-importer" (include "tagbahn.name" .) }}
{{- $importer := .Values.importer }}
{{- $component := list . "importer" -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
{{- /* Roles are outside the release's namespace, so their name includes it. */}}
{{- $role := printf "%s.%s" $name .Release.Namespace }}
{{- $kind := empty $importer.sourceNamespaces | ternary "ClusterRole" "Role" }}
{{- range $namespace := $importer.sourceNamespaces | default (list "") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $role }}
  {{- with $namespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [services], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $role }}
  {{- with $namespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $role }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote $.Release.Namespace }}}
{{- end }}
---
{{ include "tagbahn.deployment" $component }}
      serviceAccountName: {{ $name }}
      containers:
        - name: importer
          {{- include "tagbahn.container" (list . $importer) | nindent 10 }}
          args:
            - import
            - --from=kubernetes
            - --follow
            - --admin=0.0.0.0:3001
            - --max-stale={{ $importer.maxStale }}
            {{- range $importer.sourceNamespaces }}
            - --source-namespace={{ . }}
            {{- end }}
            {{- with $importer.into }}
            - --into={{ . }}
            {{- end }}
            {{- range $importer.extraArgs }}
            - {{ include "tagbahn.literal" . }}
            {{- end }}
          env:
            {{- include "tagbahn.clientVariables" $component | nindent 12 }}
          ports:
            - {name: admin, containerPort: 3001}
          {{- include "tagbahn.adminProbes" . | nindent 10 }}
          volumeMounts:
            {{- include "tagbahn.clientMounts" $component | nindent 12 }}
      volumes:
        {{- include "tagbahn.clientVolumes" $component | nindent 8 }}
{{- end }}
