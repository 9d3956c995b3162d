# A cluster of three members. See docs/operate/kubernetes.md: they need the Secret atomix-tls, and for the first start
# the Job in init.yaml.
# A test keeps this file equal to what the Helm chart in packaging/helm renders with that Secret.
apiVersion: v1
kind: Service
metadata:
  name: atomix
spec:
  clusterIP: None
  ipFamilyPolicy: PreferDualStack
  # Members become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: atomix
  ports:
    - {name: atomix, port: 7001}
    - {name: admin, port: 7080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: atomix
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: atomix
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: atomix
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: atomix
  policyTypes: [Ingress, Egress]
  # Probes and kubectl port-forward need no rule. For Prometheus, add one with the port 7080.
  ingress:
    - from:  # the members, and the jobs of the chart
        - podSelector: {matchLabels: {app.kubernetes.io/name: atomix}}
        - podSelector: {matchLabels: {app.kubernetes.io/instance: atomix, app.kubernetes.io/part-of: atomix}}
      ports: [{port: 7001}]
    - from:  # the clients: every pod of this namespace
        - podSelector: {}
      ports: [{port: 7001}]
  egress:
    - to:
        - podSelector: {matchLabels: {app.kubernetes.io/name: atomix}}
      ports: [{port: 7001}]
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: atomix
spec:
  serviceName: atomix
  replicas: 3
  # One member alone never becomes ready. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: atomix
  template:
    metadata:
      labels:
        app.kubernetes.io/name: atomix
    spec:
      automountServiceAccountToken: false
      # The server reads ATOMIX_* variables as options. Services must not add any.
      enableServiceLinks: false
      # On SIGTERM a leader hands leadership over, and then exits.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # One member on each node. Remove this for a trial on a single node.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: atomix
      containers:
        - name: atomix
          image: atomix:local  # replace it with the image that you have built
          command:
            - /bin/sh
            - -c
            - |
              # The alias is for clients. The server keeps the name that its volume records.
              [ "$ATOMIX_CLUSTER_NAME" != "$ATOMIX_CLUSTER_ALIAS" ] || unset ATOMIX_CLUSTER_NAME
              # With empty volumes, the first pods join a cluster that exists, or wait for atomix init.
              case ",$FOUNDERS" in
                *",$ATOMIX_ID="*) exec atomix server --cluster "$FOUNDERS" --join "$ATOMIX_CONNECT" ;;
              esac
              exec atomix server --join "$ATOMIX_CONNECT"
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: DOMAIN
              value: atomix.$(NAMESPACE).svc.cluster.local
            - name: FOUNDERS
              value: atomix-0=atomix-0.$(DOMAIN):7001,atomix-1=atomix-1.$(DOMAIN):7001,atomix-2=atomix-2.$(DOMAIN):7001
            - name: ATOMIX_CONNECT  # also for commands that kubectl exec runs
              value: atomix-0.$(DOMAIN):7001,atomix-1.$(DOMAIN):7001,atomix-2.$(DOMAIN):7001
            - name: ATOMIX_CLUSTER_ALIAS  # a pod of another installation may get the IP address of one of these
              value: atomix.$(NAMESPACE)
            - name: ATOMIX_CLUSTER_NAME
              value: $(ATOMIX_CLUSTER_ALIAS)
            - {name: ATOMIX_TLS, value: require}
            - {name: ATOMIX_TLS_CERT, value: /etc/atomix/tls/tls.crt}
            - {name: ATOMIX_TLS_KEY, value: /etc/atomix/tls/tls.key}
            - {name: ATOMIX_TLS_CA, value: /etc/atomix/tls/ca.crt}
            - name: ATOMIX_ID
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: ATOMIX_ADDRESS
              value: $(ATOMIX_ID).$(DOMAIN):7001
            - name: ATOMIX_LISTEN
              value: "[::]:7001"  # IPv6 and IPv4
            - name: ATOMIX_ADMIN
              value: "[::]:7080"
            - name: ATOMIX_ADMIN_LOCAL_PAGE  # for kubectl port-forward
              value: "true"
            - name: ATOMIX_DATA  # not the root of the volume, which may hold lost+found
              value: /var/lib/atomix/data
            - name: ATOMIX_TLS_SHARED_NAME  # the members share one certificate
              value: atomix-member
          ports:
            - {name: atomix, containerPort: 7001}
            - {name: admin, containerPort: 7080}
          # It also passes during a long start, so there is no startup probe.
          livenessProbe:
            httpGet: {path: /livez, port: admin, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5  # a lagging member may take 4 s to answer
            failureThreshold: 2
          # No CPU limit: throttling delays heartbeats. The memory is enough for `atomix quota set 256MiB`.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/atomix}
            - {name: tls, mountPath: /etc/atomix/tls, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: atomix-tls, defaultMode: 288}  # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
