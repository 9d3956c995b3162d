{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- $name := include "atomix.name" . }}
{{- $program := .Values.program | default "atomix" }}
{{- $tls := .Values.tls.secret -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "atomix.metadata" (list . "") | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ int .Values.replicas }}
  # One member alone never becomes ready. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "atomix.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "atomix.selector" . | nindent 8 }}
        {{- with merge (dict) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "atomix.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 30
      {{- with include "atomix.memberAffinity" . }}
      affinity:
        {{- . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - {{- include "atomix.container" . | nindent 10 }}
          command:
            - /bin/sh
            - -c
            - |
              # The alias is for clients. The server keeps the name that its volume records.
              [ "$ATOMIX_CLUSTER_NAME" != "$ATOMIX_CLUSTER_ALIAS" ] || unset ATOMIX_CLUSTER_NAME
              # With empty volumes, the first pods join a cluster that exists, or wait for atomix init.
              case ",$FOUNDERS" in
                *",$ATOMIX_ID="*) exec {{ $program }} server --cluster "$FOUNDERS" --join "$ATOMIX_CONNECT" ;;
              esac
              exec {{ $program }} server --join "$ATOMIX_CONNECT"
          env:
            {{- include "atomix.clientVariables" . | nindent 12 }}
            - name: ATOMIX_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: ATOMIX_ADDRESS, value: "$(ATOMIX_ID).$(DOMAIN):7001"}
            - {name: ATOMIX_LISTEN, value: "[::]:7001"}
            - {name: ATOMIX_ADMIN, value: "[::]:7080"}
            - {name: ATOMIX_ADMIN_LOCAL_PAGE, value: "true"}
            - {name: ATOMIX_DATA, value: /var/lib/atomix/data}
            {{- if $tls }}
            - {name: ATOMIX_TLS_SHARED_NAME, value: {{ .Values.tls.name | replace "$" "$$" | quote }}}
            {{- end }}
            {{- if ne (include "atomix.tlsMode" .) "require" }}
            - {name: ATOMIX_INSECURE, value: "true"}
            {{- end }}
            {{- if .Values.etcd.enabled }}
            - {name: ATOMIX_ETCD_LISTEN, value: "[::]:2379"}
            - {name: ATOMIX_ETCD_ADVERTISE, value: "http{{ if $tls }}s{{ end }}://$(ATOMIX_ID).$(DOMAIN):2379"}
            {{- if $tls }}
            - {name: ATOMIX_ETCD_CLIENT_CERTS, value: {{ .Values.etcd.clientCerts }}}
            {{- end }}
            {{- end }}
            {{- range $option, $value := .Values.options }}
            {{- /* As JSON, a large number is not written as 1e+06. */}}
            - {name: ATOMIX_{{ upper $option | replace "-" "_" }}, value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.extraEnvFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: atomix, containerPort: 7001}
            - {name: admin, containerPort: 7080}
            {{- if .Values.etcd.enabled }}
            - {name: etcd, containerPort: 2379}
            {{- end }}
          # It passes during a long start and without a majority, so there is no startup probe.
          livenessProbe:
            httpGet: {path: /livez, port: admin{{ if $tls }}, scheme: HTTPS{{ end }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin{{ if $tls }}, scheme: HTTPS{{ end }}}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/atomix}
            {{- if $tls }}
            {{- include "atomix.tlsMount" . | nindent 12 }}
      volumes:
        {{- include "atomix.tlsVolume" . | nindent 8 }}
            {{- end }}
  # This cannot change in an upgrade, so it has no labels.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "atomix.claim" .Values.storage | nindent 8 }}
