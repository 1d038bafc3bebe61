/**
 * A deterministic simulator that runs whole clusters on one thread from one seed. The real
 * coordinators, mirrors and metadata catalog run over a simulated network, simulated disks,
 * drifting clocks and injected faults. Checkers outside that code verify the guarantees
 * (ops/docs/internals/simulation.md).
 */
@NullMarked
package io.ashlar.dataplane.simulation;

import org.jspecify.annotations.NullMarked;
