{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- $monitoring := .Values.monitoring }}
{{- if $monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "atomix.metadata" (list . "" $monitoring.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "atomix.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      # A pod keeps its name, but not its IP address.
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
      {{- if .Values.tls.secret }}
      scheme: https
      tlsConfig:
        serverName: {{ include "atomix.name" . }}-0.{{ include "atomix.domain" . }}
        ca:
          secret: {name: {{ quote $monitoring.clientSecret }}, key: ca.crt}
        cert:
          secret: {name: {{ quote $monitoring.clientSecret }}, key: tls.crt}
        keySecret: {name: {{ quote $monitoring.clientSecret }}, key: tls.key}
      {{- end }}
{{- end }}
{{- if $monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "atomix.metadata" (list . "" $monitoring.labels) | nindent 2 }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
