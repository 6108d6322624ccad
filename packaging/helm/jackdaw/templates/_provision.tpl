{{- define "jackdaw.shellQuote" -}}
'{{ replace "'" "'\\''" . }}'
{{- end }}

{{/* The commands that run after every install, upgrade and rollback. Each is idempotent. */}}
{{- define "jackdaw.provision" -}}
{{- $count := int .Values.brokers.count -}}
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
# The cluster stores this setting, and the stored value overrides the static configuration.
jackdaw config set broker default min.insync.replicas={{ get (include "jackdaw.config" . | fromYaml) "min.insync.replicas" | int }}
{{- with get (include "jackdaw.config" . | fromYaml) "jackdaw.self.healing.enable" }}
jackdaw config set broker default jackdaw.self.healing.enable={{ lower . }}
{{- end }}
{{- $config := include "jackdaw.config" . | fromYaml }}
{{- if and (get $config "jackdaw.remote.storage.url") (not (hasKey $config "jackdaw.remote.storage.undo.ms")) }}
# Only a new cluster gets this default. The chart itself cannot tell, because it must also render for `helm template`.
configs=$(jackdaw config describe broker default)
topics=$(jackdaw topic list -o json)
[[ $configs == *jackdaw.remote.storage.undo.ms* || $topics != '[]' ]] ||
  jackdaw config set broker default jackdaw.remote.storage.undo.ms=86400000
{{- end }}
{{- with get $config "jackdaw.remote.storage.undo.ms" }}
jackdaw config set broker default jackdaw.remote.storage.undo.ms={{ . }}
{{- end }}
{{- range .Values.topics }}
{{- $settings := list }}
{{- range $key, $value := include "jackdaw.flatten" (list "" .config) | fromYaml }}
{{- $settings = append $settings (include "jackdaw.shellQuote" (print $key "=" $value)) }}
{{- end }}
jackdaw topic create {{ .name }} --if-not-exists
  {{- with .partitions }} --partitions {{ int . }}{{ end }}
  {{- with .replicationFactor }} --replicas {{ int . }}{{ end }}
  {{- range $settings }} --config {{ . }}{{ end }}
{{- if $settings }}
jackdaw topic alter {{ .name }}{{ range $settings }} --set {{ . }}{{ end }}
{{- end }}
{{- end }}
{{- range $user := .Values.users }}
jackdaw user add {{ .name }} --password-file /etc/jackdaw/auth/{{ .name }}
{{- range .acls }}
jackdaw acl add {{ $user.name }} {{ join " " .operations }}
  {{- range $field, $value := omit . "operations" }}
    {{- if $value }} --{{ kebabcase $field }}{{ end }}
    {{- if kindIs "string" $value }}={{ include "jackdaw.shellQuote" $value }}{{ end }}
  {{- end }}
{{- end }}
{{- if and $.Values.auth.authorization (eq .name $.Values.metrics.serviceMonitor.user) }}
jackdaw acl add {{ .name }} describe --cluster
{{- end }}
{{- end }}
{{- end }}

{{/* The checksum prevents a kubelet with a stale ConfigMap from running the previous release's commands. */}}
{{- define "jackdaw.provisionFile" -}}
provision-{{ include "jackdaw.provision" . | sha256sum | trunc 8 }}.sh
{{- end }}
