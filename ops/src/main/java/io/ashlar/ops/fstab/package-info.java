/** Reads and changes {@code /etc/fstab}, and compares it with what is mounted. */
@NullMarked
package io.ashlar.ops.fstab;

import org.jspecify.annotations.NullMarked;
