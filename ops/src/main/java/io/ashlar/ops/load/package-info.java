/**
 * A load generator for protocols that fio cannot drive from user space.
 *
 * <p>It keeps a fixed number of requests in flight. It runs on the client's event loop and submits
 * each request from the completion of an earlier one, so that it needs no thread of its own.
 */
@NullMarked
package io.ashlar.ops.load;

import org.jspecify.annotations.NullMarked;
