{{- /* Rejects invalid combinations of values. values.schema.json checks individual values. Renders nothing. */}}
{{- $v := .Values }}
{{- $brokers := int $v.brokers.count }}
{{- $controllers := int $v.controllers.count }}
{{- $config := include "jackdaw.config" . | fromYaml }}
{{- $factor := get $config "default.replication.factor" | int }}
{{- $minIsr := get $config "min.insync.replicas" | int }}

{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" (include "jackdaw.name" .)) }}
  {{- fail "The name must be a DNS label of at most 40 characters that starts with a letter: set fullnameOverride" }}
{{- end }}
{{- if and (not $v.controllers.dedicated) (lt $brokers $controllers) }}
  {{- fail "brokers.count must be at least controllers.count. For a single node, set both to 1" }}
{{- end }}
{{- if and (eq $controllers 1) (or $v.controllers.dedicated (gt $brokers 1)) }}
  {{- fail "controllers.count=1 is only for a single node: losing that controller's volume would start a new cluster" }}
{{- end }}
{{- if or (lt $factor 1) (gt $factor $brokers) }}
  {{- fail (printf "config: default.replication.factor must be between 1 and brokers.count (%d)" $brokers) }}
{{- end }}
{{- if or (lt $minIsr 1) (gt $minIsr (max 1 (sub $factor 1))) }}
  {{- fail "config: min.insync.replicas must be 1 or less than default.replication.factor, or restarts block writes" }}
{{- end }}

{{- if and $v.controllers.dedicated (gt $brokers (include "jackdaw.firstControllerId" . | int)) }}
  {{- fail "brokers.count must not exceed controllers.firstId, or node IDs would overlap" }}
{{- end }}
{{- $given := include "jackdaw.flatten" (list "" $v.config) | fromYaml }}
{{- if hasKey $given "jackdaw.import.kafka.enable" }}
  {{- fail "config: jackdaw.import.kafka.enable is managed by the chart. Use importKafka" }}
{{- end }}
{{- if $v.importKafka }}
  {{- if not $v.clusterId }}
    {{- fail "importKafka requires Kafka's clusterId" }}
  {{- end }}
  {{- $retention := pick $given "log.retention.ms" "log.retention.minutes" "log.retention.hours" }}
  {{- if not (and $retention (hasKey $given "min.insync.replicas")) }}
    {{- fail "importKafka requires Kafka's log.retention.hours (or .ms) and min.insync.replicas in config" }}
  {{- end }}
{{- end }}

{{- $managed := dict
  `(node|broker)\.id|process\.roles` "brokers and controllers"
  `controller\.(listener\.names|quorum\.(voters|bootstrap\.servers))` "controllers"
  `(advertised\.|jackdaw\.http\.)?listeners|listener\.security\.protocol\.map` "external, tls and auth"
  `inter\.broker\.listener\.name|security\.inter\.broker\.protocol` "tls and auth"
  `ssl\.(key|trust)store\.location` "tls.existingSecret"
  `sasl\.mechanism\..*\.protocol|listener\.name\.(internal|controller)\..*sasl\..*` "auth"
  `.*plain\.sasl\.jaas\.config` "users"
  `authorizer\.class\.name` "auth.authorization"
  `(metadata\.)?log\.dirs?` "brokers.storage and logDirectory"
  `config\.providers` "the predefined providers, directory and env"
  `jackdaw\.cluster\.id` "clusterId"
  `broker\.rack` "rack" }}
{{- range $key, $value := $config }}
  {{- range $pattern, $alternative := $managed }}
    {{- if regexMatch (printf "^(%s)$" $pattern) $key }}
      {{- fail (printf "config: %s is managed by the chart. Use %s" $key $alternative) }}
    {{- end }}
  {{- end }}
  {{- $isSecret := regexMatch `\.(password|secret|secret\.(access\.)?key|session\.token|keystore\.key)$` $key }}
  {{- $isSecret = or $isSecret (regexMatch `^(s3|https?)://[^/]*:.*@` $value) }}
  {{- if and (or $isSecret (regexMatch `(?i)(password|secret)\s*=` $value)) (not (contains "${" $value)) }}
    {{- fail (printf "config: %s would be visible in the pod spec. Use ${env:NAME} with extraEnv" $key) }}
  {{- end }}
{{- end }}
{{- if and ($v.tls.trustBundle).configMap (not $v.tls.existingSecret) }}
  {{- fail "tls.trustBundle requires tls.existingSecret" }}
{{- end }}
{{- if not (has (get $config "jackdaw.self.healing.enable" | lower) (list "" "true" "false")) }}
  {{- fail "config: jackdaw.self.healing.enable must be true or false" }}
{{- end }}
{{- if and ($v.kerberos).existingSecret (not $v.auth.existingSecret) }}
  {{- fail "kerberos.existingSecret requires auth.existingSecret" }}
{{- end }}
{{- if and $v.auth.existingSecret (not (contains "PLAIN" (get $config "sasl.enabled.mechanisms"))) }}
  {{- fail "config: sasl.enabled.mechanisms must include PLAIN, which the admin user needs" }}
{{- end }}

{{- range $v.topics }}
  {{- $replicas := .replicationFactor | default $factor | int }}
  {{- $settings := include "jackdaw.flatten" (list "" .config) | fromYaml }}
  {{- if and (gt $replicas 1) (ge (get $settings "min.insync.replicas" | default $minIsr | int) $replicas) }}
    {{- fail (printf "topics: %s needs a min.insync.replicas below %d, or restarts block writes" .name $replicas) }}
  {{- end }}
  {{- if gt (int .replicationFactor) $brokers }}
    {{- fail (printf "topics: the replicationFactor of %s exceeds brokers.count (%d)" .name $brokers) }}
  {{- end }}
{{- end }}
{{- if and $v.users (not $v.auth.existingSecret) }}
  {{- fail "users requires auth.existingSecret, which holds their passwords" }}
{{- end }}
{{- $users := list }}
{{- range $v.users }}
  {{- $users = append $users .name }}
  {{- if has .name $v.auth.admins }}
    {{- fail (printf "users: %s is already in auth.admins" .name) }}
  {{- end }}
  {{- if and .acls (not $v.auth.authorization) }}
    {{- fail (printf "users: the ACLs of %s require auth.authorization=true" .name) }}
  {{- end }}
{{- end }}
{{- if and $v.metrics.serviceMonitor.enabled $v.auth.existingSecret (not (has $v.metrics.serviceMonitor.user $users)) }}
  {{- fail "metrics.serviceMonitor.user must be one of users, because metrics require authentication" }}
{{- end }}

{{- with $v.external }}
  {{- if and .host (not .type) }}
    {{- fail "external.host requires external.type" }}
  {{- end }}
  {{- if and (eq .type "LoadBalancer") (not (contains "{id}" .host)) (or (gt $brokers 1) (not .host)) }}
    {{- fail "external.type=LoadBalancer requires an external.host for each broker, such as kafka-{id}.example.com" }}
  {{- end }}
  {{- if and (eq .type "LoadBalancer") (not $v.auth.existingSecret) (not .loadBalancerSourceRanges) }}
    {{- fail "A load balancer can be public: set auth.existingSecret or external.loadBalancerSourceRanges" }}
  {{- end }}
  {{- if and .loadBalancerSourceRanges (ne .type "LoadBalancer") }}
    {{- fail "external.loadBalancerSourceRanges requires external.type=LoadBalancer" }}
  {{- end }}
{{- end }}
{{- $store := get $config "jackdaw.remote.storage.url" }}
{{- with $v.tieredStorage }}
  {{- if and (or .azureAccount .region .endpoint .existingSecret) (not $store) }}
    {{- fail "tieredStorage has no effect without tieredStorage.url" }}
  {{- end }}
{{- end }}
{{- if and (hasPrefix "file:" $store) (not $v.extraVolumeMounts) }}
  {{- fail "A file:// URL for tiered storage requires a shared, persistent volume in extraVolumeMounts" }}
{{- end }}
{{- if and $v.serviceAccountName $v.serviceAccountAnnotations }}
  {{- fail "serviceAccountName and serviceAccountAnnotations cannot be combined" }}
{{- end }}
{{- if and $v.rack.podLabel $v.rack.names }}
  {{- fail "rack.podLabel and rack.names cannot be combined" }}
{{- end }}
{{- with ($v.console).oidc }}
  {{- $complete := and .issuerUrl .clientId .existingSecret $v.console.publicUrl $v.console.enabled }}
  {{- if and (or .issuerUrl .clientId .existingSecret) (not $complete) }}
    {{- fail "console.oidc requires issuerUrl, clientId, existingSecret, console.publicUrl and console.enabled=true" }}
  {{- end }}
{{- end }}
{{- with $v.networkPolicy }}
  {{- if and (or .clients .console .external .metrics) (not .enabled) }}
    {{- fail "networkPolicy lists peers, which have no effect without networkPolicy.enabled=true" }}
  {{- end }}
{{- end }}
