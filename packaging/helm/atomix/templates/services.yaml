{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "atomix.metadata" (list . "") | nindent 2 }}
spec:
  clusterIP: None
  {{- include "atomix.ipFamilies" . | nindent 2 }}
  # Members become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector:
    {{- include "atomix.selector" . | nindent 4 }}
  ports:
    - {name: atomix, port: 7001}
    - {name: admin, port: 7080}
    {{- if .Values.etcd.enabled }}
    - {name: etcd, port: 2379}
---
# Any member serves etcd's clients, so one address for the ready ones is enough.
apiVersion: v1
kind: Service
metadata:
  {{- include "atomix.metadata" (list . "-etcd") | nindent 2 }}
spec:
  {{- include "atomix.ipFamilies" . | nindent 2 }}
  selector:
    {{- include "atomix.selector" . | nindent 4 }}
  ports:
    - {name: etcd, port: 2379}
    {{- end }}
