/**
 * The coordinator's side of the replication protocol. A coordinator orders a volume's changes,
 * sends them to the mirrors, maintains the in-sync set, and replies to clients. It is a state
 * machine without I/O, threads or a clock: the {@code lease} package passes it events and
 * implements its {@code CoordinatorPort}.
 *
 * <p>{@code ByteAccess} turns byte ranges into whole blocks, and {@code VolumeCoordinator} splits
 * them by extent. Each {@code ExtentCoordinator} consists of components that share an {@code
 * ExtentState}: {@code Takeover}, {@code Writes}, {@code Reads}, {@code Flushes}, {@code
 * Membership}, and one {@code Resync} per returning mirror.
 *
 * <p>The comments use these terms:
 *
 * <ul>
 *   <li>A "seq" is the sequence number of a change within its extent, and a "position" is an epoch
 *       together with a seq.
 *   <li>A "member" is a mirror in the in-sync set. The "required" mirrors are the members and any
 *       mirror that is about to join them.
 *   <li>A "page" is 256 consecutive blocks of an extent.
 *   <li>P1 to P10 are the guarantees, and H1 and up the hazards, that protocol.md lists.
 * </ul>
 */
@NullMarked
package io.ashlar.dataplane.coordinator;

import org.jspecify.annotations.NullMarked;
