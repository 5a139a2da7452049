{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- $name := include "tagbahn.name" . }}
{{- $nodes := .Values.nodes }}
{{- $template := include "tagbahn.nodeTemplate" . }}
{{- $checksum := fromYaml $template | toJson | sha256sum | trunc 16 }}
{{- include "tagbahn.checkRollout" (list . $checksum) -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
spec:
  # Evict one node at a time, so that each can hand over its data.
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "tagbahn.labels" $name | nindent 4 }}
  annotations:
    tagbahn.io/template-checksum: {{ quote $checksum }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ $nodes.replicas }}
  # Start all pods together; they find each other through the seeds.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
  template:
    {{- $template | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $nodes.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ $nodes.storage.size }}}
