/**
 * The messages of the Container Storage Interface (csi.v1) as records. Field numbers follow version
 * 1.12 of the specification. Fields that Ashlar does not use are omitted, which is safe because
 * protobuf receivers skip unknown fields.
 */
@NullMarked
package io.ashlar.ops.csi.message;

import org.jspecify.annotations.NullMarked;
