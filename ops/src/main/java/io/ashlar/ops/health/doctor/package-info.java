/**
 * The checks of {@code ashlar doctor}, which find current and imminent problems on this machine and
 * in the cluster. Each check returns one-line warnings that include the remedy.
 */
@NullMarked
package io.ashlar.ops.health.doctor;

import org.jspecify.annotations.NullMarked;
