/**
 * Measures a server's links and processors, so that the metadata leader can find the servers that
 * work much worse than their peers (failure-detection.md). {@code Prober} runs the measurements on
 * a thread of its own; the histories are pure state machines.
 */
@NullMarked
package io.ashlar.dataplane.server.probe;

import org.jspecify.annotations.NullMarked;
