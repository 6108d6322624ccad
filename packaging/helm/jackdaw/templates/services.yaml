{{- $name := include "jackdaw.name" . }}
{{- $external := .Values.external }}
apiVersion: v1
kind: Service
metadata:
  {{- include "jackdaw.metadata" (list . "") | nindent 2 }}
spec:
  selector:
    {{- include "jackdaw.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: tcp-client, port: 9092}
    - {name: registry, port: 8081}
    {{- if (.Values.console).enabled }}
    - {name: console, port: 9680}
    {{- end }}
{{- range $pool := include "jackdaw.pools" . | fromYamlArray }}
{{- $isBroker := eq .component "broker" }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "jackdaw.metadata" (list $ (print .suffix "-headless")) | nindent 2 }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "jackdaw.selector" $ | nindent 4 }}
    app.kubernetes.io/component: {{ .component }}
  ports:
    - {name: metrics, port: 9644}
{{- range $ordinal := until (int .values.count) }}
{{- $suffix := printf "%s-%d" $pool.suffix $ordinal }}
{{- /* A cluster IP survives a restart. A pod's own address does not, and DNS caches keep returning the old one. */}}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "jackdaw.metadata" (list $ $suffix) | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $name }}{{ $suffix }}}
  ports:
    - {name: tcp-controller, port: 9093}
    {{- if $isBroker }}
    - {name: tcp-internal, port: 9091}
    - {name: tcp-client, port: 9092}
    - {name: registry, port: 8081}
    {{- end }}
{{- if and $isBroker (has $external.type (list "NodePort" "LoadBalancer")) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "jackdaw.metadata" (list $ (print $suffix "-external")) | nindent 2 }}
  annotations: {{ toJson $external.annotations | replace "{id}" (toString $ordinal) }}
spec:
  type: {{ $external.type }}
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $name }}{{ $suffix }}}
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  ports:
    - name: tcp-external
      port: 9094
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ include "jackdaw.externalPort" (list $ $ordinal) }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
