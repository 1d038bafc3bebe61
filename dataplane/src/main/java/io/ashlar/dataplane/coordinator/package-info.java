/**
 * The coordinator's side of the replication protocol. It orders a volume's changes, sends them to
 * the mirrors, maintains the in-sync set, and replies to clients. It is a state machine without
 * I/O, threads or a clock: the {@code lease} package passes it events and implements its {@code
 * CoordinatorPort}.
 *
 * <p>{@code ByteAccess} turns byte ranges into whole blocks, and {@code VolumeCoordinator} splits
 * them by extent. Each {@code ExtentCoordinator} consists of components that share an {@code
 * ExtentState}: {@code Takeover}, {@code Writes}, {@code Reads}, {@code Flushes}, {@code
 * Membership}, and one {@code Resync} per returning mirror.
 */
@NullMarked
package io.ashlar.dataplane.coordinator;

import org.jspecify.annotations.NullMarked;
