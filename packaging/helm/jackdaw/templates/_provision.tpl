{{/* The first command of each Job, so that an upgrade fails before it restarts a pod. */}}
{{- define "jackdaw.requireImage" -}}
# An older CLI prints its general help for an unknown command, and succeeds.
if [[ $(jackdaw apply --help) != *--execute* ]]; then
  echo 'This chart requires an image of Jackdaw 0.6.0 or later, because it runs "jackdaw apply".'
  echo 'Update image.tag or image.reference, or use the chart of the same release as the image.'
  exit 1
fi
{{- end }}

{{/* The commands that run after every install, upgrade and rollback. Each is idempotent. */}}
{{- define "jackdaw.provision" -}}
{{- $count := int .Values.brokers.count -}}
{{ include "jackdaw.requireImage" . }}
cub kafka-ready {{ $count }} 240
# A failed scale-in leaves brokers cordoned. prepare.sh has marked them, so that manual cordons remain.
for id in {{ until $count | join " " }}; do
  # Only the broker itself can respond, and the rolling update may be restarting it.
  configs=$(jackdaw config describe broker "$id") ||
    { cub kafka-ready {{ $count }} 240; configs=$(jackdaw config describe broker "$id"); }
  [[ $configs == *helm.scale.in* ]] || continue
  jackdaw cluster decommission --cancel "$id"
  jackdaw config unset broker "$id" helm.scale.in
done
jackdaw cluster decommission --from-id {{ $count }} --throttle {{ include "jackdaw.text" .Values.jobs.drainThrottle }}
{{- $config := include "jackdaw.config" . | fromYaml }}
{{- if and (get $config "jackdaw.remote.storage.url") (not (hasKey $config "jackdaw.remote.storage.undo.ms")) }}
# Only a new cluster gets this default. The chart itself cannot tell, because it must also render for `helm template`.
configs=$(jackdaw config describe broker default)
topics=$(jackdaw topic list -o json)
[[ $configs == *jackdaw.remote.storage.undo.ms* || $topics != '[]' ]] ||
  jackdaw config set broker default jackdaw.remote.storage.undo.ms=86400000
{{- end }}
jackdaw apply /etc/jackdaw/config/{{ include "jackdaw.manifestFile" . }} --execute --yes --update-passwords --keep-layout
{{- end }}

{{/* The topics, users and ACLs of the values, for `jackdaw apply`. */}}
{{- define "jackdaw.manifest" -}}
{{- $config := include "jackdaw.config" . | fromYaml }}
{{- /* The cluster stores these settings, and a stored value overrides the static configuration. */}}
{{- $stored := dict }}
{{- range $key := list "min.insync.replicas" "jackdaw.self.healing.enable" "jackdaw.remote.storage.undo.ms" }}
{{- with get $config $key }}{{ $_ := set $stored $key . }}{{ end }}
{{- end }}
{{- /* For a repeated topic, the first entry has the layout, and the last one wins for a config. */}}
{{- $byName := dict }}
{{- range .Values.topics }}
{{- $topic := dict "name" .name "allowReserved" true "configs" (include "jackdaw.flatten" (list "" .config) | fromYaml) }}
{{- with .partitions }}{{ $_ := set $topic "partitions" (int .) }}{{ end }}
{{- with .replicationFactor }}{{ $_ := set $topic "replicationFactor" (int .) }}{{ end }}
{{- $first := get $byName .name | default $topic }}
{{- range $key, $value := $topic.configs }}{{ $_ := set $first.configs $key $value }}{{ end }}
{{- $_ := set $byName .name $first }}
{{- end }}
{{- $topics := list }}
{{- range $byName }}{{ $topics = append $topics . }}{{ end }}
{{- $users := list }}
{{- $acls := list }}
{{- range $user := .Values.users }}
{{- $users = append $users (dict "name" .name "mechanisms" (list "SCRAM-SHA-512") "passwordFile" (print "/etc/jackdaw/auth/" .name)) }}
{{- range .acls }}
{{- $acl := dict "principal" $user.name }}
{{- range $field, $value := . }}{{ if $value }}{{ $_ := set $acl $field $value }}{{ end }}{{ end }}
{{- $acls = append $acls $acl }}
{{- end }}
{{- if and $.Values.auth.authorization (eq .name $.Values.metrics.serviceMonitor.user) }}
{{- $acls = append $acls (dict "principal" .name "operations" (list "describe") "cluster" true) }}
{{- end }}
{{- end }}
{{- $manifest := dict "cluster" (dict "configs" $stored) }}
{{- range $section, $entries := dict "topics" $topics "users" (uniq $users) "acls" (uniq $acls) }}
{{- if $entries }}{{ $_ := set $manifest $section $entries }}{{ end }}
{{- end }}
{{- toYaml $manifest }}
{{- end }}

{{- define "jackdaw.manifestFile" -}}
manifest-{{ include "jackdaw.manifest" . | sha256sum | trunc 8 }}.yaml
{{- end }}

{{/* The checksum prevents a kubelet with a stale ConfigMap from running the previous release's commands. */}}
{{- define "jackdaw.provisionFile" -}}
provision-{{ include "jackdaw.provision" . | sha256sum | trunc 8 }}.sh
{{- end }}
