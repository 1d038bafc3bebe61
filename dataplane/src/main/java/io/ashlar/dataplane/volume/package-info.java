/**
 * The interface between front ends such as NBD and the rest of the data plane: an attached volume
 * with asynchronous I/O at byte granularity.
 */
@NullMarked
package io.ashlar.dataplane.volume;

import org.jspecify.annotations.NullMarked;
