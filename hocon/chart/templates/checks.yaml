{{- /* Refuses wrong values, and those that were probably forgotten. "helm template" sees no live objects. */}}
{{- $name := include "zab.name" . }}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}

{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) }}
  {{- fail "The release's name must start with a letter, and have at most 48 characters and no dots." }}
{{- end }}

{{- if or (has "admin" .Values.clients) (has "prometheus" .Values.clients) }}
  {{- fail "Remove admin and prometheus from clients. The chart has these for the superuser and for metrics." }}
{{- end }}

{{- if hasKey (.Values.labels | default dict) "app" }}
  {{- fail "Remove app from labels. The chart's selectors need its own value." }}
{{- end }}

{{- range .Values.volumes }}
  {{- if has .name (list "data" "backups" "tmp" "config" "tls" "admin") }}
    {{- fail (print "Rename " .name " in volumes. The chart has a volume of that name.") }}
  {{- end }}
{{- end }}

{{- range .Values.volumeMounts }}
  {{- if has (clean .mountPath) (list "/data" "/backups" "/tmp" "/etc/zab" "/etc/zab-tls" "/etc/zab-admin") }}
    {{- fail (print "Change " .mountPath " in volumeMounts. The chart mounts a volume there.") }}
  {{- end }}
{{- end }}

{{- /* The claims show the size after an uninstall too. */}}
{{- $isLarger := or (gt (dig "spec" "replicas" 0 $live | int) 3) (include "zab.hasClaim" (list . "data" (list 3 4))) }}
{{- if and $isLarger (not .Values.replicas) }}
  {{- fail (print $name " has more than three servers or data claims, but replicas is not set. "
    "Pass your values file. To shrink, run 'zab members remove 4 5', and then set replicas to 3.") }}
{{- end }}

{{- if $live }}
  {{- $system := dig "metadata" "annotations" "zab/seed-nodes-for" "" $live }}
  {{- $isRolledOut := eq (dig "status" "updatedReplicas" 0 $live | int) (dig "status" "replicas" 0 $live | int) }}
  {{- $waits := eq (dig "metadata" "annotations" "zab/stopped" "" $live) "true" }}
  {{- if and (ne $system .Values.seedNodesFor) (not (and $waits $isRolledOut)) }}
    {{- fail (print "seedNodesFor would change from " (quote $system) " to " (quote .Values.seedNodesFor)
      ", which splits a running ensemble. Pass your values file. To change it, first upgrade with the old value "
      "and stopped=true, and wait for the pods.") }}
  {{- end }}
{{- end }}

{{- $hasData := include "zab.hasClaim" (list . "data" (until 3)) }}
{{- if and (include "zab.hasClaim" (list . "backups" (until 5))) (not $hasData) (not .Values.stopped) }}
  {{- fail (print $name " has backup claims but no data claims, so it would start empty. "
    "Set stopped=true, and restore a backup. To start empty, delete the backup claims.") }}
{{- end }}

{{- /* The servers append the namespace to this secret, so they cannot tell that it is too short. */}}
{{- with lookup "v1" "Secret" .Release.Namespace $name }}
  {{- if lt (dig "data" "secret" "" . | b64dec | trim | len) 16 }}
    {{- fail (print "The key 'secret' of the secret " $name " must have at least 16 characters.") }}
  {{- end }}
{{- end }}
