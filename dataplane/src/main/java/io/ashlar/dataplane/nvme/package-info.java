/**
 * The NVMe over TCP target, through which hosts attach published volumes with stock tools.
 *
 * <p>Each volume or snapshot is a subsystem with one namespace, and each server is a path to it.
 * {@code internals/nvme.md} describes the choices that this target makes, and the fence that keeps
 * a write on an abandoned path from overwriting newer data.
 */
@NullMarked
package io.ashlar.dataplane.nvme;

import org.jspecify.annotations.NullMarked;
