# Four storage nodes. Their pods are named after the nodes of the genesis: node-0 to node-3.
apiVersion: v1
kind: Service
metadata:
  name: node
spec:
  clusterIP: None
  # Peers must reach a node while it is still starting.
  publishNotReadyAddresses: true
  selector:
    app: node
  ports:
    - name: http
      port: 9185
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: node
spec:
  # Of four nodes with equal shares one may be away.
  maxUnavailable: 1
  selector:
    matchLabels:
      app: node
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: node
spec:
  serviceName: node
  replicas: 4
  # Nodes wait for each other: the network begins with a quorum.
  podManagementPolicy: Parallel
  minReadySeconds: 30
  selector:
    matchLabels:
      app: node
  template:
    metadata:
      labels:
        app: node
    spec:
      # A storage node has no clients to drain, and stops within 15 seconds.
      terminationGracePeriodSeconds: 20
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: node
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: walrus
          image: walrus-server
          args: ["--roles", "node", "--node-port", "9185"]
          envFrom:
            - configMapRef:
                name: settings
          env:
            - name: Walrus__NodeName
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: Walrus__Memory
              valueFrom:
                resourceFieldRef:
                  resource: requests.memory
            - name: Orleans__Endpoints__AdvertisedIPAddress
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: ConnectionStrings__walrusdb
              valueFrom:
                secretKeyRef:
                  name: database
                  key: connection
          ports:
            - name: http
              containerPort: 9185
            - name: silo
              containerPort: 11111
          # A start replays the blocks that the node missed, which may take an hour.
          startupProbe:
            httpGet:
              path: /alive
              port: http
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet:
              path: /alive
              port: http
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: keys
              mountPath: /keys
              readOnly: true
            - name: genesis
              mountPath: /genesis
              readOnly: true
      volumes:
        - name: keys
          secret:
            secretName: node-keys
            defaultMode: 0440
        - name: genesis
          configMap:
            name: genesis
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 1Ti
