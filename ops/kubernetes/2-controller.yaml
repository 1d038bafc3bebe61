# Generated from the Helm chart by ops/kubernetes/generate.
# Replace the image localhost/ashlar with your own.
# The permissions of the controller's sidecars. The driver itself reads claims and volumes, creates events, and runs the NFS servers.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-controller
  namespace: "ashlar"
  labels:
    app: ashlar-controller
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: controller
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-controller
rules:
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, update]
  - apiGroups: [""]
    resources: [persistentvolumeclaims/status]
    verbs: [patch]
  - apiGroups: [""]
    resources: [nodes, pods]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, watch, create, update, patch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, csinodes, volumeattributesclasses]
    verbs: [get, list, watch]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [get, list, watch, patch]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments/status]
    verbs: [patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses]
    verbs: [get, list, watch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots]
    verbs: [get, list, watch, update]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents/status]
    verbs: [update, patch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotclasses]
    verbs: [get, list, watch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotcontents]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [groupsnapshot.storage.k8s.io]
    resources: [volumegroupsnapshotcontents/status]
    verbs: [update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-controller
subjects:
  - kind: ServiceAccount
    name: ashlar-controller
    namespace: "ashlar"
roleRef:
  kind: ClusterRole
  name: ashlar-controller
  apiGroup: rbac.authorization.k8s.io
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ashlar-controller
  namespace: "ashlar"
  labels:
    app: ashlar-controller
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: controller
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [""]
    resources: [configmaps, persistentvolumeclaims, services]
    verbs: [get, list, create, update, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [update, delete]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, create, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ashlar-controller
  namespace: "ashlar"
  labels:
    app: ashlar-controller
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: controller
subjects:
  - kind: ServiceAccount
    name: ashlar-controller
    namespace: "ashlar"
roleRef:
  kind: Role
  name: ashlar-controller
  apiGroup: rbac.authorization.k8s.io
---
# The pod template of the NFS servers, which the controller starts for ReadWriteMany file systems.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ashlar-share
  namespace: "ashlar"
  labels:
    app: ashlar-share
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: share
data:
  pod.json: |
    {
      "metadata": {
        "labels": {
          "app": "ashlar-share",
          "app.kubernetes.io/component": "share",
          "app.kubernetes.io/name": "ashlar"
        }
      },
      "spec": {
        "automountServiceAccountToken": false,
        "containers": [
          {
            "args": [
              "--mount=/data",
              "--share=/etc/ashlar/share/share.json"
            ],
            "command": [
              "ashlar",
              "csi-share"
            ],
            "image": "localhost/ashlar:0.4.0",
            "imagePullPolicy": "IfNotPresent",
            "name": "nfs",
            "ports": [
              {
                "containerPort": 2049,
                "name": "nfs"
              },
              {
                "containerPort": 2050,
                "name": "status"
              }
            ],
            "resources": {
              "requests": {
                "cpu": "20m",
                "memory": "192Mi"
              }
            },
            "securityContext": {
              "allowPrivilegeEscalation": false,
              "capabilities": {
                "add": [
                  "CHOWN",
                  "DAC_OVERRIDE",
                  "DAC_READ_SEARCH",
                  "FOWNER",
                  "FSETID",
                  "SETGID",
                  "SETUID"
                ],
                "drop": [
                  "ALL"
                ]
              }
            },
            "startupProbe": {
              "failureThreshold": 300,
              "periodSeconds": 2,
              "tcpSocket": {
                "port": "status"
              }
            },
            "terminationMessagePolicy": "FallbackToLogsOnError",
            "volumeMounts": [
              {
                "mountPath": "/data",
                "name": "data"
              },
              {
                "mountPath": "/etc/ashlar/share",
                "name": "share",
                "readOnly": true
              }
            ]
          }
        ],
        "enableServiceLinks": false,
        "priorityClassName": "system-cluster-critical",
        "securityContext": {
          "runAsGroup": 0,
          "runAsUser": 0,
          "seccompProfile": {
            "type": "Unconfined"
          }
        }
      }
    }
---
# The controller plugin, one per cluster: the driver and the standard CSI sidecars that call it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ashlar-controller
  namespace: "ashlar"
  labels:
    app: ashlar-controller
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: controller
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: ashlar-controller
  template:
    metadata:
      labels:
        app: ashlar-controller
        app.kubernetes.io/name: ashlar
        app.kubernetes.io/component: controller
      annotations:
        kubectl.kubernetes.io/default-container: driver
    spec:
      serviceAccountName: ashlar-controller
      enableServiceLinks: false
      priorityClassName: "system-cluster-critical"
      securityContext:
        runAsUser: 10800
        runAsGroup: 10800
        fsGroup: 10800
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: driver
          image: "localhost/ashlar:0.4.0"
          imagePullPolicy: IfNotPresent
          envFrom:
            - configMapRef:
                name: ashlar
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests:
              cpu: 100m
              memory: 192Mi
          command: [ashlar, csi]
          args:
            - --mode=controller
            - --endpoint=unix:///csi/csi.sock
            - --ready-file=/tmp/ready
            - --service-account=/var/run/secrets/kubernetes.io/serviceaccount
            - --share-template=/etc/ashlar/share/pod.json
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
          volumeMounts:
            - name: socket
              mountPath: /csi
            - name: share
              mountPath: /etc/ashlar/share
              readOnly: true
        - name: provisioner
          image: "registry.k8s.io/sig-storage/csi-provisioner:v6.3.0"
          imagePullPolicy: IfNotPresent
          args:
            - --csi-address=/csi/csi.sock
            - --timeout=60s
            - --leader-election
            - --default-fstype=ext4
            - --extra-create-metadata
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: socket
              mountPath: /csi
        - name: attacher
          image: "registry.k8s.io/sig-storage/csi-attacher:v4.12.0"
          imagePullPolicy: IfNotPresent
          args:
            - --csi-address=/csi/csi.sock
            - --timeout=60s
            - --leader-election
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: socket
              mountPath: /csi
        - name: resizer
          image: "registry.k8s.io/sig-storage/csi-resizer:v2.2.1"
          imagePullPolicy: IfNotPresent
          args:
            - --csi-address=/csi/csi.sock
            - --timeout=60s
            - --leader-election
            - --handle-volume-inuse-error=false
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: socket
              mountPath: /csi
        - name: snapshotter
          image: "registry.k8s.io/sig-storage/csi-snapshotter:v8.6.0"
          imagePullPolicy: IfNotPresent
          args:
            - --csi-address=/csi/csi.sock
            - --timeout=60s
            - --leader-election
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: socket
              mountPath: /csi
      volumes:
        - name: socket
          emptyDir: {}
        - name: share
          configMap:
            name: ashlar-share
