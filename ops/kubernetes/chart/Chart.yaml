apiVersion: v2
name: ashlar
description: Distributed, mirrored block storage. Installs the CSI driver, alone or with a whole Ashlar cluster.
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
keywords: [storage, csi, block, nbd]
annotations:
  artifacthub.io/license: Apache-2.0
