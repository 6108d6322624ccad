{{- $name := include "jackdaw.name" . }}
{{- $monitor := .Values.metrics.serviceMonitor }}
{{- $metadata := merge (include "jackdaw.metadata" (list . "") | fromYaml) (pick .Values.metrics "labels") }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "jackdaw.selector" . | nindent 6 }}
      app.kubernetes.io/component: metrics
  endpoints:
    - port: metrics
      scheme: {{ include "jackdaw.scheme" . }}
      interval: {{ $monitor.interval }}
      # The alert rules expect one job per cluster, with "jackdaw" in its name.
      relabelings:
        - {action: replace, targetLabel: job, replacement: jackdaw/{{ .Release.Namespace }}/{{ $name }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      {{- with .Values.tls.existingSecret }}
      tlsConfig:
        serverName: {{ include "jackdaw.host" $ }}
        {{- if ($.Values.tls.trustBundle).configMap }}
        {{- $bundle := $.Values.tls.trustBundle }}
        ca: {configMap: {name: {{ quote $bundle.configMap }}, key: {{ $bundle.key | default "ca.crt" | quote }}}}
        {{- else }}
        ca: {secret: {name: {{ quote . }}, key: ca.crt}}
        {{- end }}
      {{- end }}
      {{- with .Values.auth.existingSecret }}
      basicAuth:
        username: {name: {{ $name }}-metrics-user, key: username}
        password: {name: {{ quote . }}, key: {{ quote $monitor.user }}}
      {{- end }}
{{- if .Values.auth.existingSecret }}
---
# A ServiceMonitor reads even the user name from a Secret.
apiVersion: v1
kind: Secret
metadata:
  {{- include "jackdaw.metadata" (list . "-metrics-user") | nindent 2 }}
data:
  username: {{ b64enc $monitor.user | quote }}
{{- end }}
{{- end }}
{{- if .Values.metrics.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- toYaml $metadata | nindent 2 }}
spec: {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
