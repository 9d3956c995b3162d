{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- $policy := .Values.networkPolicy | default dict }}
{{- if dig "enabled" "auto" $policy }}
{{- $members := dict "matchLabels" (include "atomix.selector" . | fromYaml) }}
{{- $jobs := dict "matchLabels" (omit (include "atomix.labels" . | fromYaml) "app.kubernetes.io/managed-by") }}
{{- $egress := list (dict "to" (list (dict "podSelector" $members)) "ports" (list (dict "port" 7001)))
                    (dict "ports" (list (dict "port" 53 "protocol" "UDP") (dict "port" 53 "protocol" "TCP"))) }}
{{- $egress = concat $egress ($policy.extraEgress | default list) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "atomix.metadata" (list . "") | nindent 2 }}
spec:
  podSelector: {{ toJson $members }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {{ toJson $members }}
        - podSelector: {{ toJson $jobs }}
      ports: [{port: 7001}]
    {{- /* A rule with an empty `from` would admit all sources. */}}
    {{- with dig "clients" (list (dict "podSelector" dict)) $policy }}
    - from: {{ toJson . }}
      ports: [{port: 7001}{{ if $.Values.etcd.enabled }}, {port: 2379}{{ end }}]
    {{- end }}
    {{- with $policy.admin }}
    - from: {{ toJson . }}
      ports: [{port: 7080}]
    {{- end }}
  egress: {{ toJson $egress }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "atomix.metadata" (list . "-jobs") | nindent 2 }}
spec:
  podSelector: {{ toJson $jobs }}
  policyTypes: [Ingress, Egress]
  egress: {{ toJson $egress }}
{{- end }}
