{{/* Comments and layout do not affect the checksum. */}}
{{- define "caxton.podChecksum" -}}
{{ include "caxton.serverPod" . | fromYaml | toJson | sha256sum }}
{{- end }}

{{/* Rejects an upgrade that would fail halfway or endanger the quorum. "helm template" finds no StatefulSet. */}}
{{- define "caxton.checkUpgrade" -}}
{{- with $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "caxton.name" .) }}
  {{- $values := $.Values }}
  {{- $recorded := $live.metadata.annotations | default dict }}
  {{- $guide := "in docs/how-to/kubernetes.md" }}

  {{- /* Kubernetes normalizes quantities, such as 1024Gi to 1Ti. */}}
  {{- $claim := (first $live.spec.volumeClaimTemplates).spec }}
  {{- $size := $claim.resources.requests.storage }}
  {{- if not (has $values.storage.size (list $size (get $recorded "caxton.io/storage-size"))) }}
    {{- fail (printf "an upgrade alone cannot change storage.size from %s: follow 'Grow the volumes' %s" $size $guide) }}
  {{- end }}
  {{- if ne ($values.storage.className | default "") (get $claim "storageClassName") }}
    {{- fail "an upgrade cannot change storage.className: restore a backup into a new release instead" }}
  {{- end }}

  {{- /* The ids survive "kubectl scale", which changes only spec.replicas. */}}
  {{- $ids := get $recorded "caxton.io/node-ids" | splitList "," | compact }}
  {{- if not $ids }}
    {{- range $i := until (int $live.spec.replicas) }}
      {{- $ids = append $ids (get $values.replacements (toString $i) | default (printf "n%d" $i)) }}
    {{- end }}
  {{- end }}
  {{- $replicas := int $values.replicas }}
  {{- $resize := print "follow 'Change the number of nodes' " $guide }}
  {{- /* A restore forms a new cluster, which may have another size. */}}
  {{- if not (and $values.maintenance $values.bootstrap) }}
    {{- range $i := untilStep (len $ids) $replicas 1 }}
      {{- if not (hasKey $values.replacements (toString $i)) }}
        {{- fail (printf "the new pod %d needs a node id in replacements.%d to join the cluster: %s" $i $i $resize) }}
      {{- end }}
    {{- end }}
    {{- range $i, $id := $ids }}
      {{- if and (ge $i $replicas) (not (has $id $values.removedNodes)) }}
        {{- fail (printf "remove node %s from the cluster and list it in removedNodes before you lower replicas: %s" $id $resize) }}
      {{- end }}
    {{- end }}
  {{- end }}

  {{- /* Only idle pods have a command. Without a ready server, there is no quorum to protect. */}}
  {{- $ready := int ($live.status).readyReplicas }}
  {{- $serving := and $ready (not (first $live.spec.template.spec.containers).command) }}
  {{- $changed := ne (get $recorded "caxton.io/pod-checksum") (include "caxton.podChecksum" $) }}
  {{- $outdated := lt (int ($live.status).updatedReplicas) (int ($live.status).replicas) }}
  {{- $resumed := and $outdated (eq $live.spec.updateStrategy.type "OnDelete") }}
  {{- $rolling := ne (toString $values.updateStrategy) "OnDelete" }}
  {{- /* Helm cannot remove a field that Kubernetes filled in for a chart without updateStrategy. */}}
  {{- if and (not $rolling) $live.spec.updateStrategy.rollingUpdate (not (hasKey $recorded "caxton.io/pod-checksum")) }}
    {{- fail (printf `before you switch this release to OnDelete, run: kubectl patch statefulset %s -n %s -p '{"spec":{"updateStrategy":{"rollingUpdate":null}}}'` $live.metadata.name $.Release.Namespace) }}
  {{- end }}
  {{- if and $serving $rolling (or $changed $resumed) (not $values.maintenance) }}
    {{- if ne (len $ids) $replicas }}
      {{- fail "this upgrade changes replicas and also restarts the pods, which can cost the quorum: make these changes in separate upgrades" }}
    {{- end }}
    {{- if lt $ready $replicas }}
      {{- fail (printf "only %d of %d pods are ready, and this upgrade would restart the healthy ones: wait until all are ready, or set updateStrategy=OnDelete and delete the unready pods first" $ready $replicas) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
