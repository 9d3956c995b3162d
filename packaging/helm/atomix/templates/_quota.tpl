{{/* SPDX-License-Identifier: Apache-2.0 */}}

{{/* Takes a quantity of Kubernetes, such as 1.5Gi, 2G or 1e9. Gives whole MiB; 0 if it is none. */}}
{{- define "atomix.mebibytes" -}}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) }}
{{- $factors := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- divf (mulf (toString . | trimSuffix $unit | float64) (get $factors $unit | default 0)) 1048576 | int64 }}
{{- end }}

{{/* A member's memory as the values state it: the limit, or else the request. */}}
{{- define "atomix.memory" -}}
{{- $resources := .Values.resources }}
{{- ($resources.limits | default dict).memory | default ($resources.requests | default dict).memory | default "" }}
{{- end }}

{{/*
The largest quota in MiB for that memory; empty if the memory is unknown. A backup from a full disk needs three times the state, which can
exceed the quota by a sixteenth: 3.5 leaves a margin. 128 MiB are for the program and its cache of the log. A small trial gets a sixteenth.
*/}}
{{- define "atomix.fittingQuota" -}}
{{- with include "atomix.mebibytes" (include "atomix.memory" .) | int64 }}
{{- max (div (mul (sub . 128) 2) 7) (div . 16) 1 }}
{{- end }}
{{- end }}

{{/* The quota in MiB that a job sets; empty for no job. "auto" only lowers the 2 GiB of a new cluster. */}}
{{- define "atomix.quota" -}}
{{- $fitting := include "atomix.fittingQuota" . }}
{{- if eq (toString .Values.quota) "auto" }}
{{- if and $fitting (lt (int64 $fitting) 2048) .Values.newCluster }}{{ $fitting }}{{ end }}
{{- else if .Values.quota }}
{{- include "atomix.mebibytes" (trimSuffix "B" .Values.quota) }}
{{- end }}
{{- end }}
