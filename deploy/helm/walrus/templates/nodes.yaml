{{- $node := list . "node" .Values.nodes }}
{{- $name := include "walrus.name" $node }}
{{- $disks := list }}
{{- range until (int (.Values.nodes.disks).count) }}
{{- $disks = append $disks (printf "/disk-%d" .) }}
{{- end }}
{{- if gt (int .Values.nodes.count) (int .Values.network.shards) }}
{{- fail "nodes.count is larger than network.shards: every node needs a shard" }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  {{- include "walrus.metadata" $node | nindent 2 }}
spec:
  clusterIP: None
  # Peers must reach a node while it is still starting.
  publishNotReadyAddresses: true
  selector:
    {{- include "walrus.selector" $node | nindent 4 }}
  ports:
    - name: http
      port: 9185
---
{{ include "walrus.budget" $node }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "walrus.metadata" $node | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.nodes.count }}
  # No node is ready before all of them have started and founded the cluster.
  podManagementPolicy: Parallel
  # A rollout waits this long after each node, because some problems are reported only after 15 seconds.
  minReadySeconds: 30
  selector:
    matchLabels:
      {{- include "walrus.selector" $node | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "walrus.podLabels" $node | nindent 8 }}
    spec:
      {{- include "walrus.pod" $node | nindent 6 }}
      containers:
        - {{ include "walrus.server" . | indent 10 | trim }}
          env:
            {{- include "walrus.variables" $node | nindent 12 }}
          args: ["--roles", "node"]
          ports:
            - name: http
              containerPort: 9185
            - name: silo
              containerPort: 11111
          {{- include "walrus.probes" (list "HTTPS" "/health/ready") | nindent 10 }}
          resources: {{ toJson .Values.nodes.resources }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- range $disks }}
            - name: {{ base . }}
              mountPath: {{ . }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    {{- include "walrus.claim" (list "data" .Values.nodes.storage) | nindent 4 }}
    {{- range $disks }}
    {{- include "walrus.claim" (list (base .) $.Values.nodes.disks) | nindent 4 }}
    {{- end }}

{{- define "walrus.nodeVariables" -}}
{{ include "walrus.commonVariables" . }}
{{ include "walrus.memory" .Values.nodes }}
- name: Walrus__NodeName
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
- name: Walrus__PublicUrl
  value: https://$(Walrus__NodeName).{{ include "walrus.name" (list . "node") }}.{{ .Release.Namespace }}.svc:9185
{{- with .Values.nodes.capacity }}
- name: Walrus__Capacity
  value: {{ quote . }}
{{- end }}
{{- with until (int (.Values.nodes.disks).count) }}
- name: Walrus__Disks
  value: /disk-{{ join ",/disk-" . }}
{{- end }}
{{- end }}
