# Creates the cluster of atomix.yaml. Create this Job once, by hand: do not keep it with the files that you apply again.
apiVersion: batch/v1
kind: Job
metadata:
  name: atomix-init
spec:
  backoffLimit: 1000
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: atomix
        app.kubernetes.io/part-of: atomix
        app.kubernetes.io/component: init
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      restartPolicy: OnFailure
      containers:
        - name: atomix
          image: atomix:local  # as in atomix.yaml
          command: [atomix, init, --timeout, 1m]
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: DOMAIN
              value: atomix.$(NAMESPACE).svc.cluster.local
            - name: ATOMIX_CONNECT
              value: atomix-0.$(DOMAIN):7001,atomix-1.$(DOMAIN):7001,atomix-2.$(DOMAIN):7001
            - name: ATOMIX_CLUSTER_NAME
              value: atomix.$(NAMESPACE)
            - {name: ATOMIX_TLS_CERT, value: /etc/atomix/tls/tls.crt}
            - {name: ATOMIX_TLS_KEY, value: /etc/atomix/tls/tls.key}
            - {name: ATOMIX_TLS_CA, value: /etc/atomix/tls/ca.crt}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: tls, mountPath: /etc/atomix/tls, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: atomix-tls, defaultMode: 288}  # 0440
