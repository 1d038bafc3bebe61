/**
 * The actions on servers, devices and the whole cluster, and their reports: maintenance,
 * retirement, moves, capacity and restarts.
 */
@NullMarked
package io.ashlar.ops.machine;

import org.jspecify.annotations.NullMarked;
