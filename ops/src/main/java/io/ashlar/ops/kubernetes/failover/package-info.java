/**
 * Moves the pods of a node that both Kubernetes and Ashlar have lost. It first stores its plan in
 * the Node object, then fences the volumes, and only then deletes the pods. Every step can be
 * repeated, so several processes may run it at once.
 */
@NullMarked
package io.ashlar.ops.kubernetes.failover;

import org.jspecify.annotations.NullMarked;
