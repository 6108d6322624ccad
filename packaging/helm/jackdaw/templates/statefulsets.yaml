{{- $v := .Values }}
{{- $scheme := include "jackdaw.scheme" . | upper }}
{{- range include "jackdaw.pools" . | fromYamlArray }}
{{- $isBroker := eq .component "broker" }}
{{- $selector := set (include "jackdaw.selector" $ | fromYaml) "app.kubernetes.io/component" .component }}
{{- /* The other pods' files follow from the first one, the rack names and the external host. */}}
{{- $settings := include "jackdaw.serverProperties" (dict "root" $ "pool" . "ordinal" 0) }}
{{- $checksum := list $settings (and $isBroker (list $v.rack.names $v.external.host)) | toJson | sha256sum }}
{{- /* Pods receive the credentials of an IAM role only when they are created. */}}
{{- with $v.serviceAccountAnnotations }}{{ $checksum = list $checksum . | toJson | sha256sum }}{{ end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "jackdaw.metadata" (list $ .suffix) | nindent 2 }}
spec:
  replicas: {{ .values.count }}
  serviceName: {{ include "jackdaw.name" $ }}{{ .suffix }}-headless
  # No pod is ready without a quorum. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ merge (dict) $selector $v.podLabels | toJson }}
      annotations: {{ merge (dict "checksum/config" $checksum) $v.podAnnotations | toJson }}
    spec:
      {{- include "jackdaw.podSpec" (dict "root" $ "values" .values) | nindent 6 }}
        {{- if and $isBroker $v.rack.podLabel }}
        - name: pod
          downwardAPI:
            items: [{path: rack-label, fieldRef: {fieldPath: "metadata.labels['{{ $v.rack.podLabel }}']"}}]
        {{- end }}
        {{- if and $isBroker ($v.kerberos).existingSecret }}
        - {name: kerberos, secret: {secretName: {{ quote $v.kerberos.existingSecret }}}}
        {{- end }}
        {{- range $v.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
      {{- range $field, $value := pick $v "terminationGracePeriodSeconds" "priorityClassName" "serviceAccountName" }}
      {{- with $value }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- if $v.serviceAccountAnnotations }}
      serviceAccountName: {{ include "jackdaw.name" $ | quote }}
      {{- end }}
      {{- /* ScheduleAnyway alone can lose to a host with more free resources. A required rule could strand a pod
             whose volume is on a shared host. */}}
      {{- $affinity := deepCopy (.values.affinity | default dict) }}
      {{- $spreadsOverHosts := get ($v.topologySpread | default dict) "kubernetes.io/hostname" }}
      {{- if and $spreadsOverHosts (not (hasKey $affinity "podAntiAffinity")) }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
      {{- $rules := list (dict "weight" 100 "podAffinityTerm" $term) }}
      {{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" $rules) }}
      {{- end }}
      {{- with $affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      topologySpreadConstraints:
        {{- range $key, $action := $v.topologySpread }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $action }}
          labelSelector:
            matchLabels: {{ toJson $selector }}
        {{- end }}
      {{- if $v.importKafka }}
      # With a wrong claim or logDirectory, the nodes would start an empty cluster that has Kafka's cluster ID.
      initContainers:
        - {{ include "jackdaw.container" $ | replace "name: jackdaw" "name: require-data" | indent 10 | trim }}
            - {name: data, mountPath: /var/lib/kafka/data}
          command: [bash, -c, 'ls "`sed -n s/^log.dirs=//p "$0"`/meta.properties"',
                    /etc/jackdaw/config/$(POD_NAME).properties]
          resources: {{ toJson .values.resources }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      {{- end }}
      containers:
        - {{ include "jackdaw.container" $ | indent 10 | trim }}
            - {name: data, mountPath: /var/lib/kafka/data}
            {{- if and $isBroker $v.rack.podLabel }}
            - {name: pod, mountPath: /etc/jackdaw/pod, readOnly: true}
            {{- end }}
            {{- if and $isBroker ($v.kerberos).existingSecret }}
            - {name: kerberos, mountPath: /etc/jackdaw/kerberos, readOnly: true}
            {{- end }}
            {{- range $v.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
          command: [jackdawd, /etc/jackdaw/config/$(POD_NAME).properties]
          args: {{- include "jackdaw.overrides" (dict "root" $ "pool" .) | trim | nindent 12 }}
          resources: {{ toJson .values.resources }}
          {{- $store := get (include "jackdaw.config" $ | fromYaml) "jackdaw.remote.storage.url" | toString }}
          {{- if and ($v.tieredStorage).existingSecret (hasPrefix "azblob:" $store) }}
          envFrom: [{secretRef: {name: {{ quote $v.tieredStorage.existingSecret }}}}]
          {{- end }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODE_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: JACKDAW_CONFIG, value: /etc/jackdaw/config/client.properties}
            {{- /* Unlike arguments, variables with unknown settings do not fail the startup of an older image. */}}
            {{- if $isBroker }}
            {{- $grace := $v.terminationGracePeriodSeconds | default 30 | int }}
            {{- $wait := max (sub $grace 60) (div $grace 2) | mul 1000 | min 2147483647 }}
            - {name: KAFKA_JACKDAW_SHUTDOWN_ISR_TIMEOUT_MS, value: "{{ $wait }}"}
            {{- end }}
            {{- if not (hasKey (include "jackdaw.config" $ | fromYaml) "jackdaw.self.healing.enable") }}
            - {name: KAFKA_JACKDAW_SELF_HEALING_ENABLE_FOR_NEW_CLUSTER, value: "true"}
            {{- end }}
            {{- with $secret := ($v.tieredStorage).existingSecret }}
            {{- if hasPrefix "gs:" $store }}
            - name: KAFKA_JACKDAW_REMOTE_STORAGE_GCS_CREDENTIALS_JSON
              valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: credentials.json}}
            {{- else if not (hasPrefix "azblob:" $store) }}
            {{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
            - {name: {{ . }}, valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: {{ . }}}}}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- if and $isBroker ($v.kerberos).existingSecret }}
            - {name: KRB5_CONFIG, value: /etc/jackdaw/kerberos/krb5.conf}
            {{- end }}
            {{- if and $isBroker (($v.console).oidc).existingSecret }}
            - name: KAFKA_JACKDAW_CONSOLE_OIDC_CLIENT_SECRET
              valueFrom: {secretKeyRef: {name: {{ quote $v.console.oidc.existingSecret }}, key: client-secret}}
            {{- end }}
            {{- range $v.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: metrics, containerPort: 9644}
            {{- if $isBroker }}
            - {name: client, containerPort: 9092}
            - {name: registry, containerPort: 8081}
            {{- if ($.Values.console).enabled }}
            - {name: console, containerPort: 9680}
            {{- end }}
            {{- end }}
          readinessProbe:
            httpGet: {path: "/readyz/in-sync?current=true", port: metrics, scheme: {{ $scheme }}}
            periodSeconds: 1
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /healthz, port: metrics, scheme: {{ $scheme }}}
            initialDelaySeconds: 60
            timeoutSeconds: 10
            failureThreshold: 6
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .values.storage.size }}}}
        {{- with .values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "jackdaw.metadata" (list $ .suffix) | nindent 2 }}
spec:
  # The default unhealthyPodEvictionPolicy is intended: a pod that lags in one partition can be needed by another.
  maxUnavailable: 1
  selector:
    matchLabels: {{ toJson $selector }}
{{- end }}
