# The shop on three pods. Needs Kubernetes 1.31. Read docs/production.md before the first start.
apiVersion: v1
kind: Service
metadata:
  name: shop-nodes
spec:
  clusterIP: None
  # Nodes must find each other before any of them can become ready.
  publishNotReadyAddresses: true
  selector: { app: shop }
  ports:
    - { name: quorum, port: 7001 }
    - { name: operators, port: 7101 }
    - { name: monitor, port: 9404 }
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: { app: shop }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: shop }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop-nodes
  replicas: 3
  ordinals: { start: 1 }
  # Started in order, the first pod would wait for a quorum and the others for the first pod.
  podManagementPolicy: Parallel
  # An upgrade deletes one pod at a time, after `quorate store status --wait`.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: shop }
  template:
    metadata:
      labels: { app: shop }
    spec:
      # Longer than DRAIN_MS, the last requests, and the last upload to the archive.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: shop }
      containers:
        - name: shop
          # Your image, with examples/shop as its working directory, and the program `quorate` on its PATH.
          image: shop:local
          imagePullPolicy: IfNotPresent
          command: [node, --max-old-space-size=1024, src/main.ts, $(NODE_ID)]
          env:
            - name: NODE_ID
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" }
            - { name: PEERS, value: 'shop-1.shop-nodes:7001,shop-2.shop-nodes:7001,shop-3.shop-nodes:7001' }
            - { name: HOST, value: 0.0.0.0 }
            - { name: PORT, value: '8000' }
            - { name: OPERATOR_PORT, value: '7101' }
            - { name: MONITOR_PORT, value: '9404' }
            # A subdirectory, because the root of a volume may contain lost+found.
            - { name: DATA, value: /var/lib/shop/store }
            - { name: SECRETS, value: /etc/shop }
            # Longer than the readiness probe takes to fail.
            - { name: DRAIN_MS, value: '5000' }
            - name: BOOTSTRAP_UNTIL
              valueFrom:
                configMapKeyRef: { name: shop-bootstrap, key: until, optional: true }
            - name: MAINTENANCE
              valueFrom:
                configMapKeyRef: { name: shop-maintenance, key: nodes, optional: true }
          # ARCHIVE, ARCHIVE_KEY, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
          envFrom:
            - secretRef: { name: shop-archive }
          ports:
            - { name: http, containerPort: 8000 }
            - { name: quorum, containerPort: 7001 }
            - { name: operators, containerPort: 7101 }
            - { name: monitor, containerPort: 9404 }
          startupProbe:
            httpGet: { path: /livez, port: monitor, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /livez, port: monitor, scheme: HTTPS }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: monitor, scheme: HTTPS }
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 3
          resources:
            requests: { cpu: '1', memory: 1536Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secrets, mountPath: /etc/shop, readOnly: true }
            - { name: data, mountPath: /var/lib/shop }
      volumes:
        - name: secrets
          secret: { secretName: shop-secrets }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
