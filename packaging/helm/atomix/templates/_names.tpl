{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/*
The name of the StatefulSet and of its Service. A Service's name begins with a letter and has no dot, and a CronJob's has at most
52 characters with "-backup". A name that must be changed for this gets a hash, so that it stays unique.
*/}}
{{- define "atomix.name" -}}
{{- $name := ternary .Release.Name (printf "%s-atomix" .Release.Name) (contains "atomix" .Release.Name) -}}
{{- if regexMatch "^[a-z][-a-z0-9]{0,44}$" $name -}}
{{- $name -}}
{{- else -}}
{{- printf "atomix-%s" .Release.Name | replace "." "-" | trunc 36 }}-{{ sha256sum .Release.Name | trunc 8 -}}
{{- end -}}
{{- end }}

{{- define "atomix.domain" -}}
{{ include "atomix.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "atomix.backupClaim" -}}
{{ .Values.backup.existingClaim | default (printf "%s-backup" (include "atomix.name" .)) }}
{{- end }}

{{/* Selectors cannot change, so they have no version. Only members have this label: the pods of jobs must not count in the budget. */}}
{{- define "atomix.selector" -}}
app.kubernetes.io/name: {{ include "atomix.name" . }}
{{- end }}

{{- define "atomix.labels" -}}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/part-of: atomix
{{- end }}

{{/* Takes the root and further labels, which win over commonLabels. */}}
{{- define "atomix.allLabels" -}}
{{- $root := first . -}}
{{ merge (dict) (last . | default dict) ($root.Values.commonLabels | default dict) (include "atomix.labels" $root | fromYaml) | toYaml }}
{{- end }}

{{/* Takes the root, the suffix of the name, and optionally further labels. */}}
{{- define "atomix.metadata" -}}
{{- $root := first . -}}
name: {{ include "atomix.name" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "atomix.allLabels" (list $root (slice . 2 | first)) | nindent 2 }}
{{- end }}

{{/* The same for three or more members, so that scaling restarts no pod. */}}
{{- define "atomix.founders" -}}
{{- $name := include "atomix.name" . -}}
{{ $name }}-0{{ if ne (int .Values.replicas) 1 }} {{ $name }}-1 {{ $name }}-2{{ end }}
{{- end }}

{{/* `helm upgrade --reuse-values` passes no defaults for values that the installed chart lacks. So templates must not rely on them. */}}
{{- define "atomix.ipFamilies" -}}
{{- $service := .Values.service | default dict -}}
ipFamilyPolicy: {{ $service.ipFamilyPolicy | default "PreferDualStack" }}
{{- with $service.ipFamilies }}
ipFamilies: {{ toJson . }}
{{- end }}
{{- end }}

{{/* Empty for the namespace's default account. */}}
{{- define "atomix.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{ $account.name | default (ternary (include "atomix.name" .) "" (not (empty $account.create))) }}
{{- end }}

{{- define "atomix.tlsMode" -}}
{{ ternary "off" .Values.tls.mode (empty .Values.tls.secret) }}
{{- end }}
