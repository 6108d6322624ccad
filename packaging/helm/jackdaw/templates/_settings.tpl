{{/* Server and client settings. None may depend on brokers.count, or scaling would restart every pod. */}}

{{/* Helm reads numbers as floats and would print 8.64e+07. */}}
{{- define "jackdaw.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else if kindIs "slice" . }}{{ join "," . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{/*
The value of a setting, given as a list of the key and the value. A float cannot hold every integer from 2^53 on.
2^63 is what remains of Kafka's usual "no limit", Long.MAX_VALUE. Any other such number may have been rounded.
*/}}
{{- define "jackdaw.settingValue" -}}
{{- $value := last . }}
{{- if not (kindIs "float64" $value) }}{{ include "jackdaw.text" $value }}
{{- else if eq $value 9223372036854775808.0 }}9223372036854775807
{{- else if or (ge $value 9007199254740992.0) (le $value -9007199254740992.0) }}
  {{- fail (printf "%s: Helm rounds numbers of this size. Put the value in quotes" (first .)) }}
{{- else }}{{ toJson $value }}
{{- end }}
{{- end }}

{{/* A YAML map of strings. `--set config.num.partitions=3` yields nested maps, whose keys are joined again. */}}
{{- define "jackdaw.flatten" -}}
{{- $prefix := first . }}
{{- range $key, $value := last . }}
{{- if kindIs "map" $value }}
{{- include "jackdaw.flatten" (list (print $prefix $key ".") $value) }}
{{- else if not (kindIs "invalid" $value) }}
{{ print $prefix $key | quote }}: {{ include "jackdaw.settingValue" (list (print $prefix $key) $value) | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* `config`, over the chart's defaults. */}}
{{- define "jackdaw.config" -}}
default.replication.factor: "{{ min 3 .Values.controllers.count }}"
min.insync.replicas: "{{ min 2 .Values.controllers.count }}"
jackdaw.auto.balance.enable: "{{ not .Values.importKafka }}"
{{- if .Values.importKafka }}
jackdaw.import.kafka.enable: "true"
{{- end }}
jackdaw.schema.registry.listeners: {{ include "jackdaw.scheme" . }}://:8081
{{- if .Values.auth.existingSecret }}
sasl.enabled.mechanisms: SCRAM-SHA-512,SCRAM-SHA-256,PLAIN{{ if (.Values.kerberos).existingSecret }},GSSAPI{{ end }}
{{- end }}
{{- if (.Values.audit).enabled }}
jackdaw.audit.enable: "true"
{{- with .Values.audit.maxBytes }}
jackdaw.audit.max.bytes: {{ include "jackdaw.settingValue" (list "audit.maxBytes" .) | quote }}
{{- end }}
{{- with .Values.audit.directory }}
jackdaw.audit.dir: {{ quote . }}
{{- end }}
{{- end }}
{{- /* Dedicated controllers need the store for a restore. */}}
{{- range $key, $value := omit (.Values.tieredStorage | default dict) "existingSecret" }}
{{- if $value }}
jackdaw.remote.storage.{{ replace "azureAccount" "azure.account.name" $key }}: {{ quote $value }}
{{- end }}
{{- end }}
{{- include "jackdaw.flatten" (list "" .Values.config) }}
{{- end }}

{{- define "jackdaw.truststore" -}}
/etc/jackdaw/{{ if (.Values.tls.trustBundle).configMap }}trust{{ else }}tls{{ end }}/ca.crt
{{- end }}

{{- define "jackdaw.providers" -}}
config.providers=directory,env
config.providers.directory.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
{{- end }}

{{- define "jackdaw.passwordReference" -}}
"${directory:/etc/jackdaw/auth:{{ . }}}"
{{- end }}

{{- define "jackdaw.adminLogin" -}}
org.apache.kafka.common.security.plain.PlainLoginModule required
{{- with first .Values.auth.admins }} username="{{ . }}" password={{ include "jackdaw.passwordReference" . }}{{ end }}
{{- end }}

{{- define "jackdaw.voters" -}}
{{- $pool := include "jackdaw.pools" . | fromYamlArray | last }}
{{- range until (int .Values.controllers.count) }}
{{- if . }},{{ end }}
{{- add $pool.firstId . }}@{{ include "jackdaw.name" $ }}{{ $pool.suffix }}-{{ . }}.{{ include "jackdaw.domain" $ }}:9093
{{- end }}
{{- end }}

{{- define "jackdaw.serverProperties" -}}
{{- $ := .root }}
{{- $v := $.Values }}
{{- $ordinal := .ordinal }}
{{- $isBroker := eq .pool.component "broker" }}
{{- $host := printf "%s%s-%d.%s" (include "jackdaw.name" $) .pool.suffix $ordinal (include "jackdaw.domain" $) }}
{{- $protocol := include "jackdaw.protocol" $ }}
{{- $roles := list }}
{{- $listeners := list }}
{{- if $isBroker }}
  {{- $roles = list "broker" }}
  {{- $listeners = list "CLIENT://:9092" "INTERNAL://:9091" }}
  {{- /* kubectl port-forward connects through the pod's loopback interface. */}}
  {{- $bind := ternary "localhost" "" (and (eq (toString $v.external.type) "PortForward") (not $v.external.host)) }}
  {{- if $v.external.type }}{{ $listeners = append $listeners (printf "EXTERNAL://%s:9094" $bind) }}{{ end }}
{{- end }}
{{- if or (not $isBroker) (and (not $v.controllers.dedicated) (lt $ordinal (int $v.controllers.count))) }}
  {{- $roles = append $roles "controller" }}
  {{- $listeners = append $listeners "CONTROLLER://:9093" }}
{{- end -}}
node.id={{ add .pool.firstId $ordinal }}
process.roles={{ join "," $roles }}
jackdaw.cluster.id={{ include "jackdaw.clusterId" $ | replace "\\" "\\\\" }}
log.dirs=/var/lib/kafka/data
  {{- if $v.logDirectory }}/{{ replace "{id}" (add .pool.firstId $ordinal | toString) $v.logDirectory }}{{ end }}
controller.quorum.voters={{ include "jackdaw.voters" $ }}
controller.listener.names=CONTROLLER
listeners={{ join "," $listeners }}
listener.security.protocol.map={{ replace "*" $protocol "CLIENT:*,INTERNAL:*,EXTERNAL:*,CONTROLLER:*" }}
jackdaw.http.listeners={{ include "jackdaw.scheme" $ }}://:9644
{{ include "jackdaw.providers" $ }}
{{- if $isBroker }}
inter.broker.listener.name=INTERNAL
advertised.listeners=CLIENT://{{ $host }}:9092,INTERNAL://{{ $host }}:9091
  {{- if $v.external.type }},EXTERNAL://{{ include "jackdaw.externalAddress" (list $ $ordinal) }}{{ end }}
{{- if $v.rack.names }}
broker.rack={{ index $v.rack.names (mod $ordinal (len $v.rack.names)) }}
{{- end }}
{{- end }}
{{- if $v.tls.existingSecret }}
ssl.keystore.location=/etc/jackdaw/tls
ssl.truststore.location={{ include "jackdaw.truststore" $ }}
listener.name.http.ssl.client.auth=none
{{- end }}
{{- if $v.auth.existingSecret }}
{{- /* The inter-node listeners accept only admins, so that other users cannot act as a node. */}}
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.mechanism.controller.protocol=PLAIN
{{- if $isBroker }}
listener.name.internal.sasl.enabled.mechanisms=PLAIN
{{- end }}
listener.name.controller.sasl.enabled.mechanisms=PLAIN
{{- if and $isBroker ($v.kerberos).existingSecret }}
sasl.kerberos.service.name=kafka
{{- range without $listeners "INTERNAL://:9091" "CONTROLLER://:9093" }}
listener.name.{{ splitList ":" . | first | lower }}.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule
  {{- print ` required useKeyTab=true storeKey=true keyTab="/etc/jackdaw/kerberos/kafka.keytab" principal="*";` }}
{{- end }}
{{- end }}
{{- range append $listeners "CONTROLLER://:9093" | uniq }}
listener.name.{{ splitList ":" . | first | lower }}.plain.sasl.jaas.config=
  {{- include "jackdaw.adminLogin" $ }}
  {{- range $v.auth.admins }} user_{{ . }}={{ include "jackdaw.passwordReference" . }}{{ end }};
{{- end }}
{{- end }}
{{- end }}

{{/*
These settings are arguments rather than part of the ConfigMap, which changes for all pods at once. An invalid value
therefore affects only the first updated pod, even if the containers of the others restart.
*/}}
{{- define "jackdaw.overrides" -}}
{{- $v := .root.Values }}
{{- $config := include "jackdaw.config" .root | fromYaml }}
{{- if eq .pool.component "controller" }}
  {{- $_ := set $config "jackdaw.schema.registry.listeners" "" }}
{{- else if $v.rack.podLabel }}
  {{- $_ := set $config "broker.rack" "${directory:/etc/jackdaw/pod:rack-label}" }}
{{- end }}
{{- if and ($v.console).enabled (eq .pool.component "broker") }}
  {{- $name := include "jackdaw.name" .root }}
  {{- $qualified := print $name "." .root.Release.Namespace }}
  {{- $hosts := list $name $qualified (print $qualified ".svc") (include "jackdaw.host" .root) (get $config "jackdaw.http.host.names") }}
  {{- $_ := set $config "jackdaw.http.host.names" (concat $hosts ($v.console.hostNames | default list) | compact | join ",") }}
  {{- $_ := set $config "jackdaw.console.listeners" (print (include "jackdaw.scheme" .root) "://:9680") }}
  {{- if $v.console.readOnly }}{{ $_ := set $config "jackdaw.console.read.only" "true" }}{{ end }}
  {{- with $v.console.publicUrl }}{{ $_ := set $config "jackdaw.console.public.url" . }}{{ end }}
  {{- if ($v.console.oidc).issuerUrl }}
    {{- $_ := set $config "jackdaw.console.oidc.issuer.url" $v.console.oidc.issuerUrl }}
    {{- $_ := set $config "jackdaw.console.oidc.client.id" $v.console.oidc.clientId }}
  {{- end }}
{{- end }}
{{- if and $v.auth.existingSecret $v.auth.authorization }}
  {{- $admins := print "User:" (join ";User:" $v.auth.admins) }}
  {{- $_ := set $config "super.users" (list $admins (get $config "super.users") | compact | join ";") }}
  {{- $_ := set $config "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer" }}
{{- end }}
{{- range $key, $value := $config }}
{{- /* Kubernetes would expand $(NAME) and reduce $$ to $. */}}
- {{ printf "--override=%s=%s" $key (replace "$" "$$" $value | replace "$${" "${") | quote }}
{{- end }}
{{- end }}

{{- define "jackdaw.clientProperties" -}}
bootstrap.servers={{ include "jackdaw.host" . }}:9092
security.protocol={{ include "jackdaw.protocol" . }}
{{- if .Values.tls.existingSecret }}
ssl.truststore.type=PEM
ssl.truststore.location={{ include "jackdaw.truststore" . }}
ssl.keystore.location=/etc/jackdaw/tls
{{- end }}
{{- if .Values.auth.existingSecret }}
{{ include "jackdaw.providers" . }}
sasl.mechanism=PLAIN
sasl.jaas.config={{ include "jackdaw.adminLogin" . }};
{{- end }}
{{- end }}
