/**
 * The Container Storage Interface (CSI) driver, which provides volumes to Kubernetes. The CSI
 * specification defines the calls; ops/docs/install/kubernetes.md describes how Ashlar implements
 * them.
 */
@NullMarked
package io.ashlar.ops.kubernetes;

import org.jspecify.annotations.NullMarked;
