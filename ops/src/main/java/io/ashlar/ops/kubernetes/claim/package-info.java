/** Applies what claims and storage classes request: parameters, schedules and restores. */
@NullMarked
package io.ashlar.ops.kubernetes.claim;

import org.jspecify.annotations.NullMarked;
