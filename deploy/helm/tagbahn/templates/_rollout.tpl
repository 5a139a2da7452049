{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{/*
Refuses an upgrade that would leave no majority of the nodes running. The StatefulSet controller does not prevent that: it ignores
the disruption budget, and it restarts the last of Parallel pods whatever the state of the others. The policy OrderedReady would not
do, because a restarted node needs a majority to become ready. Takes the root context and the checksum of the new pod template.
*/}}
{{- define "tagbahn.checkRollout" -}}
{{- $root := first . }}{{ $checksum := last . }}
{{- $name := include "tagbahn.name" $root }}
{{- with lookup "apps/v1" "StatefulSet" $root.Release.Namespace $name }}
  {{- $current := int .spec.replicas }}
  {{- $wanted := int $root.Values.nodes.replicas }}
  {{- $kept := min $current $wanted | int }}
  {{- $changed := ne $checksum (dig "metadata" "annotations" "tagbahn.io/template-checksum" "" .) }}
  {{- $restarts := and $changed (ne .spec.updateStrategy.type "OnDelete") }}
  {{- if and $restarts (lt $wanted $current) }}
    {{- fail (printf "this upgrade would restart a node while it removes another; keep nodes.replicas=%d, and lower it after the rollout" $current) }}
  {{- end }}

  {{- $readyNow := dig "status" "readyReplicas" 0 . | int }}
  {{- if lt $readyNow $current }}
    {{- $unready := list }}
    {{- $stopsReadyPod := false }}
    {{- range until $kept }}
      {{- $pod := printf "%s-%d" $name . }}
      {{- $isReady := false }}
      {{- range lookup "v1" "Pod" $root.Release.Namespace $pod | dig "status" "conditions" list }}
        {{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) }}
      {{- end }}
      {{- if not $isReady }}
        {{- $unready = append $unready $pod }}
      {{- else if $unready }}
        {{- /* A rollout starts with the last pod, so it reaches this one before the unready ones. */}}
        {{- $stopsReadyPod = $restarts }}
      {{- end }}
    {{- end }}
    {{- $ready := sub $kept (len $unready) }}
    {{- if and $stopsReadyPod (le (mul 2 (sub $ready 1)) $kept) }}
      {{- fail (printf "a rollout would leave no majority, because these pods are not ready: %s. Wait for them. If they need this upgrade, see 'Upgrade a sick node' in the Kubernetes guide" (join ", " $unready)) }}
    {{- end }}
    {{- if and (lt $wanted $current) (lt $ready $readyNow) (le (mul 2 $ready) $kept) }}
      {{- fail (printf "nodes.replicas=%d would leave no majority, because these pods are not ready: %s. Repair them first" $wanted (join ", " $unready)) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
