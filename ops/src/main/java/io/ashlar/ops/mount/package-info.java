/**
 * Mounts volumes now and at each boot, with the unit {@code ashlar-attach@} and {@code /etc/fstab}.
 */
@NullMarked
package io.ashlar.ops.mount;

import org.jspecify.annotations.NullMarked;
