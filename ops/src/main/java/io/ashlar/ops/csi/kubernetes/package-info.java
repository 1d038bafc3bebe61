/**
 * A small client of the Kubernetes API. Objects are JSON trees, so that an update keeps the fields
 * that Ashlar does not know.
 */
@Internal
@NullMarked
package io.ashlar.ops.csi.kubernetes;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
