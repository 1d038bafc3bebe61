/**
 * The machines that use volumes: the keys and paths of NVMe hosts, and mounts that return at each
 * boot, through the unit {@code ashlar-attach@} and {@code /etc/fstab}.
 */
@NullMarked
package io.ashlar.ops.host;

import org.jspecify.annotations.NullMarked;
