# Two pods stand ready, and the command runs in one of them. The Service leads to that one. The key is in Postgres;
# kubernetes-leases.yaml needs no database.
#
#   kubectl create secret generic mail-relay --from-literal=url='postgres://relay:secret@db.example/app'
#   kubectl apply -f kubernetes.yaml
#
# A rolling update starts a new pod, waits until it stands ready, and stops an old one. If that ran the command, another pod
# starts it at once. So the command moves once or twice in an update, and never runs twice.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mail-relay
spec:
  replicas: 2
  selector:
    matchLabels:
      app: mail-relay
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: mail-relay
      # For a Prometheus that goes by these; the port is that of HIGHLANDER_HTTP.
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
    spec:
      serviceAccountName: mail-relay
      # On SIGTERM Highlander stops the command, sees it dead and releases the key. That takes the grace (10 s) and at most a
      # lease (10 s). A pod that is killed earlier makes the next one wait.
      terminationGracePeriodSeconds: 35
      # Clears away processes of the command that have lost their parents.
      shareProcessNamespace: true
      # A node that fails takes one pod with it, not both.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: mail-relay
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: mail-relay
          image: mail-relay:latest # of Containerfile
          args: ["mail-relay"]
          env:
            - name: HIGHLANDER_KEY
              value: mail-relay
            # Not in args, which everybody can read who may see the pod.
            - name: DATABASE_URL
              valueFrom:
                secretKeyRef:
                  name: mail-relay
                  key: url
            - name: HIGHLANDER_HTTP
              value: 0.0.0.0:8080 # for the probes
            # The pod has this label while the command runs in it. The Service selects it.
            - name: HIGHLANDER_POD_LABEL
              value: runs-the-command=yes
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: health
              containerPort: 8080
          # A standby is healthy, so an update goes on when the new pod stands ready. With /ready it would wait for ever.
          readinessProbe:
            httpGet:
              path: /health
              port: health
            periodSeconds: 5
          # Asks only whether anybody answers: a restart would not bring a database back.
          livenessProbe:
            tcpSocket:
              port: health
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests:
              cpu: 20m
              memory: 128Mi
            limits:
              memory: 256Mi # highlander and the command
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
---
# Leads to the pod that runs the command.
apiVersion: v1
kind: Service
metadata:
  name: mail-relay
spec:
  selector:
    app: mail-relay
    runs-the-command: "yes"
  ports:
    - port: 80
      targetPort: 8081 # of your command
---
# While nodes are drained, one pod stays.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mail-relay
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: mail-relay
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: mail-relay
---
# For the label.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: mail-relay
rules:
  - apiGroups: [""]
    resources: ["pods"]
    verbs: ["list", "patch"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: mail-relay
subjects:
  - kind: ServiceAccount
    name: mail-relay
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: mail-relay
