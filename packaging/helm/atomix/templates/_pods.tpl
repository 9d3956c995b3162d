{{/* SPDX-License-Identifier: Apache-2.0 */}}
{{/* What members and jobs have in common. */}}

{{- define "atomix.pod" -}}
automountServiceAccountToken: false
{{- with include "atomix.serviceAccount" . }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- /* The program reads ATOMIX_* variables as options. Services must not add any. */}}
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ toYaml (dict $key $value) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The value `affinity`, and the rule of onePodPerNode. */}}
{{- define "atomix.memberAffinity" -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- if .Values.onePodPerNode }}
{{- $key := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $rule := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "atomix.selector" . | fromYaml)) }}
{{- $apart := $affinity.podAntiAffinity | default dict }}
{{- $_ := set $affinity "podAntiAffinity" (set $apart $key (append (get $apart $key | default list) $rule)) }}
{{- end }}
{{- with $affinity }}{{ toYaml . }}{{ end }}
{{- end }}

{{- define "atomix.container" -}}
name: atomix
image: {{ .Values.image | quote }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* The variables with which a command reaches the cluster. */}}
{{- define "atomix.clientVariables" -}}
{{- $founders := list }}
{{- $servers := list }}
{{- range include "atomix.founders" . | splitList " " }}
{{- $founders = append $founders (printf "%s=%s.$(DOMAIN):7001" . .) }}
{{- $servers = append $servers (printf "%s.$(DOMAIN):7001" .) }}
{{- end -}}
- name: NAMESPACE
  valueFrom:
    fieldRef: {fieldPath: metadata.namespace}
- name: DOMAIN
  value: {{ include "atomix.name" . }}.$(NAMESPACE).svc.{{ .Values.clusterDomain }}
- name: FOUNDERS
  value: {{ join "," $founders }}
- name: ATOMIX_CONNECT
  value: {{ join "," $servers }}
- name: ATOMIX_CLUSTER_ALIAS
  value: {{ include "atomix.name" . }}.$(NAMESPACE)
- name: ATOMIX_CLUSTER_NAME
  value: $(ATOMIX_CLUSTER_ALIAS)
{{- if .Values.tls.secret }}
- {name: ATOMIX_TLS, value: {{ .Values.tls.mode }}}
- {name: ATOMIX_TLS_CERT, value: /etc/atomix/tls/tls.crt}
- {name: ATOMIX_TLS_KEY, value: /etc/atomix/tls/tls.key}
- {name: ATOMIX_TLS_CA, value: /etc/atomix/tls/ca.crt}
{{- if .Values.tls.crl }}
- {name: ATOMIX_TLS_CRL, value: /etc/atomix/tls/ca.crl}
{{- end }}
{{- end }}
{{- end }}

{{/* The whole Secret is mounted: a subPath would not get renewed certificates. */}}
{{- define "atomix.tlsMount" -}}
- {name: tls, mountPath: /etc/atomix/tls, readOnly: true}
{{- end }}

{{- define "atomix.tlsVolume" -}}
- name: tls
  secret: {secretName: {{ .Values.tls.secret | quote }}, defaultMode: 288}  # 0440
{{- end }}

{{/*
The pod of a job. Takes a dict of root, task (its name), script, arguments, resources, and claims (by the folder in /var/lib).
Kubernetes expands $(NAME) in arguments, and turns $$ into $.
*/}}
{{- define "atomix.jobPod" -}}
{{- $root := .root -}}
metadata:
  labels:
    {{- include "atomix.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .task }}
    {{- with merge (dict) ($root.Values.jobPodLabels | default dict) ($root.Values.commonLabels | default dict) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $root.Values.jobPodAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "atomix.pod" $root | nindent 2 }}
  {{- /* The job that restores decides where the first member's volume is. */}}
  {{- with ($root.Values.affinity | default dict).nodeAffinity }}
  affinity:
    nodeAffinity: {{ toJson . }}
  {{- end }}
  restartPolicy: {{ .restartPolicy | default "Never" }}
  containers:
    - {{- include "atomix.container" $root | nindent 6 }}
      command:
        - /bin/sh
        - -c
        - |
          {{- trim .script | nindent 10 }}
        - {{ .task }}
        {{- range .arguments }}
        - {{ toString . | replace "$" "$$" | toJson }}
        {{- end }}
      env:
        {{- include "atomix.clientVariables" $root | nindent 8 }}
      resources: {{ .resources | default (dict "requests" (dict "cpu" "10m" "memory" "32Mi")) | toJson }}
      {{- if or .claims $root.Values.tls.secret }}
      volumeMounts:
        {{- range $folder, $claim := .claims }}
        - {name: {{ $folder }}, mountPath: /var/lib/{{ $folder }}}
        {{- end }}
        {{- if $root.Values.tls.secret }}
        {{- include "atomix.tlsMount" $root | nindent 8 }}
        {{- end }}
  volumes:
    {{- range $folder, $claim := .claims }}
    - name: {{ $folder }}
      persistentVolumeClaim: {claimName: {{ quote $claim }}}
    {{- end }}
    {{- if $root.Values.tls.secret }}
    {{- include "atomix.tlsVolume" $root | nindent 4 }}
    {{- end }}
      {{- end }}
{{- end }}

{{/*
A job that runs once. Takes what atomix.jobPod takes, and backoffLimit. A job's pod cannot change, so its hash is in the name.
It is no hook: an installation must not wait, or fail, because the members are slow to start.
*/}}
{{- define "atomix.job" -}}
{{- $pod := include "atomix.jobPod" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "atomix.metadata" (list .root (printf "-%s-%s" .task (sha256sum $pod | trunc 8))) | nindent 2 }}
spec:
  backoffLimit: {{ .backoffLimit }}
  template:
    {{- $pod | nindent 4 }}
{{- end }}

{{/* Takes a dict with size and className. */}}
{{- define "atomix.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ quote .size }}}
{{- end }}
