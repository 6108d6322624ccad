{{/* Names, labels and addresses. A template takes the root context unless it unpacks a list or a dict. */}}

{{- define "jackdaw.name" -}}
{{ .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-" .Chart.Name) .Chart.IsRoot) }}
{{- end }}

{{- define "jackdaw.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "jackdaw.host" -}}
{{ include "jackdaw.name" . }}.{{ include "jackdaw.domain" . }}
{{- end }}

{{- define "jackdaw.selector" -}}
app.kubernetes.io/name: jackdaw
app.kubernetes.io/instance: {{ include "jackdaw.name" . | quote }}
{{- end }}

{{/* Ends with the labels, so that the caller can append more. */}}
{{- define "jackdaw.metadata" -}}
{{- $ := first . -}}
name: {{ print (include "jackdaw.name" $) (last .) | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "jackdaw.selector" $ | nindent 2 }}
  app.kubernetes.io/managed-by: {{ $.Release.Service }}
{{- end }}

{{/* `--reuse-values` omits the values that an earlier chart did not have. */}}
{{- define "jackdaw.firstControllerId" -}}
{{ .Values.controllers.firstId | default 9000 | int }}
{{- end }}

{{/* One entry per StatefulSet. All brokers share one, because two would restart their pods concurrently. */}}
{{- define "jackdaw.pools" -}}
- {component: broker, suffix: "", firstId: 0, values: {{ toJson .Values.brokers }}}
{{- if .Values.controllers.dedicated }}
- {component: controller, suffix: -controller, firstId: {{ include "jackdaw.firstControllerId" . }}, values: {{ toJson .Values.controllers }}}
{{- end }}
{{- end }}

{{- define "jackdaw.protocol" -}}
{{ if .Values.auth.existingSecret }}SASL_{{ end }}{{ if .Values.tls.existingSecret }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{- define "jackdaw.scheme" -}}
http{{ if .Values.tls.existingSecret }}s{{ end }}
{{- end }}

{{- define "jackdaw.layout" -}}
controllers.count={{ .Values.controllers.count }} controllers.dedicated={{ .Values.controllers.dedicated }}
{{- if ne (include "jackdaw.firstControllerId" .) "9000" }} controllers.firstId={{ int .Values.controllers.firstId }}{{ end }}
{{- end }}

{{/*
The layout is part of the ID, so that brokers with old volumes reject a new, empty set of controllers.
Never change this formula: existing volumes store the result.
*/}}
{{- define "jackdaw.clusterId" -}}
{{- $seed := list .Release.Namespace (include "jackdaw.name" .) (include "jackdaw.layout" .) | join "/" -}}
{{ .Values.clusterId | default (print (sha256sum $seed | trunc 21) "A") }}
{{- end }}

{{/* Nodes that differ in any of these cannot form a cluster, so a rolling restart cannot change them. */}}
{{- define "jackdaw.fixedValues" -}}
{{ include "jackdaw.layout" . }} protocol={{ include "jackdaw.protocol" . }} clusterId={{ include "jackdaw.clusterId" . }}
{{- with .Values.logDirectory }} logDirectory={{ . }}{{ end }}
{{- end }}

{{- define "jackdaw.externalPort" -}}
{{- $external := (first .).Values.external -}}
{{ eq $external.type "LoadBalancer" | ternary 9094 (add $external.firstPort (last .)) }}
{{- end }}

{{- define "jackdaw.externalAddress" -}}
{{- $external := (first .).Values.external -}}
{{- $host := $external.host | default (eq $external.type "NodePort" | ternary "${env:NODE_IP}" "localhost") -}}
{{ replace "{id}" (toString (last .)) $host }}:{{ include "jackdaw.externalPort" . }}
{{- end }}
