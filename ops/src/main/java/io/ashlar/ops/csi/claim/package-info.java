/**
 * Applies what claims and storage classes request: parameters, schedules and restores. Only this
 * package calls the Kubernetes API.
 */
@Internal
@NullMarked
package io.ashlar.ops.csi.claim;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
