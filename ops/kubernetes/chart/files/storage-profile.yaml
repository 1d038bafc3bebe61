# The defaults for the DataVolumes of KubeVirt's CDI. Live migration needs the first entry.
apiVersion: cdi.kubevirt.io/v1beta1
kind: StorageProfile
spec:
  cloneStrategy: csi-clone
  claimPropertySets:
    - {accessModes: [ReadWriteMany], volumeMode: Block}
    - {accessModes: [ReadWriteOnce], volumeMode: Block}
    - {accessModes: [ReadWriteOnce], volumeMode: Filesystem}
