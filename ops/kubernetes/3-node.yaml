# Generated from the Helm chart by ops/kubernetes/generate.
# Replace the image localhost/ashlar with your own.
# The node plugin, on every node. It mounts volumes for other pods, so it needs the host's devices
# and bidirectional mount propagation.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: ashlar-node
  namespace: "ashlar"
  labels:
    app: ashlar-node
    app.kubernetes.io/name: ashlar
    app.kubernetes.io/component: node
spec:
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  selector:
    matchLabels:
      app: ashlar-node
  template:
    metadata:
      labels:
        app: ashlar-node
        app.kubernetes.io/name: ashlar
        app.kubernetes.io/component: node
      annotations:
        kubectl.kubernetes.io/default-container: driver
    spec:
      hostNetwork: true # connections to volumes outlive the pod
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      enableServiceLinks: false
      priorityClassName: "system-node-critical"
      tolerations:
        - operator: Exists
      securityContext:
        runAsUser: 0
        runAsGroup: 0
      initContainers:
        # A failure must not stop the plugin, which reports a missing module on each pod that needs it.
        - name: load-module
          image: "localhost/ashlar:0.4.0"
          imagePullPolicy: IfNotPresent
          command: [sh, -c, modprobe nbd || true]
          securityContext:
            privileged: true
          volumeMounts:
            - name: modules
              mountPath: /lib/modules
              readOnly: true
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
            - --mode=node
            - --endpoint=unix:///csi/csi.sock
            - --ready-file=/tmp/ready
            - --node=$(NODE)
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          startupProbe:
            exec:
              command: [test, -e, /tmp/ready]
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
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
            - name: state
              mountPath: /run/ashlar/csi
              mountPropagation: Bidirectional
        - name: registrar
          image: "registry.k8s.io/sig-storage/csi-node-driver-registrar:v2.17.0"
          imagePullPolicy: IfNotPresent
          args:
            - --csi-address=/csi/csi.sock
            - --timeout=60s
            - --kubelet-registration-path=/var/lib/kubelet/plugins/csi.ashlar.io/csi.sock
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
          securityContext:
            privileged: true # with SELinux, only a privileged container may use the driver's socket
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
        - name: state
          hostPath:
            path: /run/ashlar/csi
            type: DirectoryOrCreate
        - name: modules
          hostPath:
            path: /lib/modules
