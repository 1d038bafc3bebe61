# The controller plugin, one per cluster: the driver and the standard CSI sidecars that call it.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ashlar-controller
  namespace: ashlar
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ashlar-controller
rules:
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, watch, create, delete, patch, update]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [""]
    resources: [persistentvolumeclaims/status]
    verbs: [update, patch]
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
    verbs: [get, list, watch, patch, update]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments/status]
    verbs: [patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses, volumesnapshots]
    verbs: [get, list, watch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents/status]
    verbs: [update, patch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ashlar-controller
subjects:
  - kind: ServiceAccount
    name: ashlar-controller
    namespace: ashlar
roleRef:
  kind: ClusterRole
  name: ashlar-controller
  apiGroup: rbac.authorization.k8s.io
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ashlar-controller
  namespace: ashlar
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
    spec:
      serviceAccountName: ashlar-controller
      containers:
        - name: driver
          image: registry.example/ashlar:latest # your own image with the Ashlar package
          command: [ashlar, csi]
          args: [--mode=controller, "--endpoint=unix:///csi/csi.sock"]
          envFrom:
            - configMapRef:
                name: ashlar
          volumeMounts:
            - name: socket
              mountPath: /csi
        - name: provisioner
          image: registry.k8s.io/sig-storage/csi-provisioner:v5.3.0
          args: [--csi-address=/csi/csi.sock, --leader-election, --default-fstype=ext4, --timeout=60s]
          volumeMounts:
            - name: socket
              mountPath: /csi
        - name: attacher
          image: registry.k8s.io/sig-storage/csi-attacher:v4.9.0
          args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=60s]
          volumeMounts:
            - name: socket
              mountPath: /csi
        - name: resizer
          image: registry.k8s.io/sig-storage/csi-resizer:v1.14.0
          args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=60s]
          volumeMounts:
            - name: socket
              mountPath: /csi
        - name: snapshotter
          image: registry.k8s.io/sig-storage/csi-snapshotter:v8.3.0
          args: [--csi-address=/csi/csi.sock, --leader-election, --timeout=60s]
          volumeMounts:
            - name: socket
              mountPath: /csi
      volumes:
        - name: socket
          emptyDir: {}
