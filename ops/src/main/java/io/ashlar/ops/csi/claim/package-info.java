/** Applies what claims and storage classes request: parameters, schedules and restores. */
@Internal
@NullMarked
package io.ashlar.ops.csi.claim;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
