# Generated from the Helm chart by ops/kubernetes/generate.
# Replace the image localhost/ashlar with your own.
# Fences lost nodes, and moves their pods. It is not part of the controller, which may be on such a node.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-failover
  namespace: "ashlar"
  labels:
    app: ashlar-failover
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: failover
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-failover
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, update]
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [update]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims, persistentvolumes]
    verbs: [get]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [get]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-failover
subjects:
  - kind: ServiceAccount
    name: ashlar-failover
    namespace: "ashlar"
roleRef:
  kind: ClusterRole
  name: ashlar-failover
  apiGroup: rbac.authorization.k8s.io
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar-failover
  namespace: "ashlar"
  labels:
    app: ashlar-failover
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: failover
rules:
  # To remove a node from the clients of an NFS server.
  - apiGroups: [""]
    resources: [configmaps, pods]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ashlar-failover
  namespace: "ashlar"
subjects:
  - kind: ServiceAccount
    name: ashlar-failover
    namespace: "ashlar"
roleRef:
  kind: Role
  name: ashlar-failover
  apiGroup: rbac.authorization.k8s.io
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ashlar-failover
  namespace: "ashlar"
  labels:
    app: ashlar-failover
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: failover
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  selector:
    matchLabels:
      app: ashlar-failover
  template:
    metadata:
      labels:
        app: ashlar-failover
        app.kubernetes.io/name: ashlar
        app.kubernetes.io/component: failover
      annotations:
        kubectl.kubernetes.io/default-container: failover
    spec:
      serviceAccountName: ashlar-failover
      enableServiceLinks: false
      priorityClassName: "system-cluster-critical"
      securityContext:
        runAsUser: 10800
        runAsGroup: 10800
        fsGroup: 10800
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              app: ashlar-failover
      containers:
        - name: failover
          image: "localhost/ashlar:0.4.0"
          imagePullPolicy: IfNotPresent
          envFrom:
            - configMapRef:
                name: ashlar
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests:
              cpu: 20m
              memory: 128Mi
          command: [ashlar, csi-failover]
          args:
            - --service-account=/var/run/secrets/kubernetes.io/serviceaccount
            - --max-lost-percent=49
            - --ready-file=/tmp/ready
          startupProbe:
            exec:
              command: [test, -e, /tmp/ready]
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
