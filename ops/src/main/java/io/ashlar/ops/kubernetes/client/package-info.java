/**
 * A small client of the Kubernetes API. Objects are JSON trees, so that an update keeps the fields
 * that Ashlar does not know.
 */
@NullMarked
package io.ashlar.ops.kubernetes.client;

import org.jspecify.annotations.NullMarked;
