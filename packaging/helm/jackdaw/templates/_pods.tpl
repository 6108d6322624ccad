{{/* The parts that nodes, hooks and the test have in common. */}}

{{/* Ends with the volumes. They are optional for a hook that can run before they exist. */}}
{{- define "jackdaw.podSpec" -}}
{{- $ := .root }}
{{- $optional := .optional | default false -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- $security := $.Values.podSecurityContext }}
{{- if or $.Values.openShift ($.Values.global).openShift }}
{{- $security = omit ($security | default dict) "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
securityContext: {{ toJson $security }}
{{- with $.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
volumes:
  - {name: tmp, emptyDir: {}}
  - name: config
    configMap: {name: {{ include "jackdaw.name" $ | quote }}, optional: {{ $optional }}}
  {{- range $name := list "tls" "auth" }}
  {{- with (get $.Values $name).existingSecret }}
  - name: {{ $name }}
    secret: {secretName: {{ quote . }}, optional: {{ $optional }}}
  {{- end }}
  {{- end }}
  {{- with ($.Values.tls.trustBundle).configMap }}
  - name: trust
    configMap:
      name: {{ quote . }}
      items: [{key: {{ $.Values.tls.trustBundle.key | default "ca.crt" | quote }}, path: ca.crt}]
      optional: {{ $optional }}
  {{- end }}
{{- end }}

{{/* Ends with the volume mounts. */}}
{{- define "jackdaw.container" -}}
name: jackdaw
{{- $tag := include "jackdaw.text" .Values.image.tag | default .Chart.AppVersion }}
image: {{ .Values.image.reference | default (print .Values.image.repository ":" $tag) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  - {name: config, mountPath: /etc/jackdaw/config, readOnly: true}
  {{- range list "tls" "auth" }}
  {{- if (get $.Values .).existingSecret }}
  - {name: {{ . }}, mountPath: /etc/jackdaw/{{ . }}, readOnly: true}
  {{- end }}
  {{- end }}
  {{- if (.Values.tls.trustBundle).configMap }}
  - {name: trust, mountPath: /etc/jackdaw/trust, readOnly: true}
  {{- end }}
{{- end }}

{{/* A pod spec that runs `command` with the CLI configured as admin. */}}
{{- define "jackdaw.cliPodSpec" -}}
restartPolicy: Never
terminationGracePeriodSeconds: 1
{{ include "jackdaw.podSpec" (dict "root" .root "values" .root.Values.brokers "optional" .optional) }}
containers:
  - {{ include "jackdaw.container" .root | indent 4 | trim }}
    command: {{- toYaml .command | nindent 6 }}
    resources: {{ toJson .root.Values.jobs.resources }}
    env:
      - {name: JACKDAW_CONFIG, value: /etc/jackdaw/config/client.properties}
{{- end }}

{{/* The chart's own labels take precedence, because selectors depend on them. */}}
{{- define "jackdaw.jobLabels" -}}
{{- $own := set (include "jackdaw.selector" . | fromYaml) "app.kubernetes.io/component" "job" -}}
{{ merge $own (.Values.jobs.labels | default dict) | toJson }}
{{- end }}

{{- define "jackdaw.jobMetadata" -}}
{{- $labels := dict "labels" (include "jackdaw.jobLabels" (first .) | fromJson) -}}
{{ merge (include "jackdaw.metadata" . | fromYaml) $labels | toYaml }}
{{- end }}

{{- define "jackdaw.hookJob" -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "jackdaw.jobMetadata" (list .root .suffix) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ .events }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: {{ .retries }}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{ include "jackdaw.jobLabels" .root }}
      annotations: {{ toJson .root.Values.jobs.podAnnotations }}
    spec:
      {{- include "jackdaw.cliPodSpec" . | nindent 6 }}
{{- end }}
