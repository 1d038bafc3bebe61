# The node plugin, on every node. It mounts volumes for other pods, so it needs the host's devices
# and bidirectional mount propagation.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ashlar-node
  namespace: ashlar
spec:
  selector:
    matchLabels:
      app: ashlar-node
  template:
    metadata:
      labels:
        app: ashlar-node
    spec:
      hostNetwork: true # connections to volumes outlive the pod
      dnsPolicy: ClusterFirstWithHostNet
      priorityClassName: system-node-critical
      tolerations:
        - operator: Exists
      containers:
        - name: driver
          image: registry.example/ashlar:latest # your own image with the Ashlar package
          command: [ashlar, csi]
          args: [--mode=node, "--endpoint=unix:///csi/csi.sock", --node=$(NODE)]
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          envFrom:
            - configMapRef:
                name: ashlar
          securityContext:
            privileged: true
          volumeMounts:
            - name: socket
              mountPath: /csi
            - name: kubelet
              mountPath: /var/lib/kubelet
              mountPropagation: Bidirectional
            - name: devices
              mountPath: /dev
        - name: registrar
          image: registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.14.0
          args:
            - --csi-address=/csi/csi.sock
            - --kubelet-registration-path=/var/lib/kubelet/plugins/csi.ashlar.io/csi.sock
          volumeMounts:
            - name: socket
              mountPath: /csi
            - name: registration
              mountPath: /registration
      volumes:
        - name: socket
          hostPath:
            path: /var/lib/kubelet/plugins/csi.ashlar.io
            type: DirectoryOrCreate
        - name: registration
          hostPath:
            path: /var/lib/kubelet/plugins_registry
            type: Directory
        - name: kubelet
          hostPath:
            path: /var/lib/kubelet
            type: Directory
        - name: devices
          hostPath:
            path: /dev
            type: Directory
