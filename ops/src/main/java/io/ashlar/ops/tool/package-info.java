/**
 * Helpers for running external programs, such as qemu-img and mkfs, and for cleaning up when a
 * command is interrupted.
 */
@NullMarked
package io.ashlar.ops.tool;

import org.jspecify.annotations.NullMarked;
