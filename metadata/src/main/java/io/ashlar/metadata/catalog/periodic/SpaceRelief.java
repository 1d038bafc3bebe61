package io.ashlar.metadata.catalog.periodic;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.health.SpaceWaits;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.space.DeviceRoom;
import io.ashlar.metadata.catalog.space.SpaceOrder;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Runs the {@link SpaceOrder} on the leader. It measures how fast devices fill, and how long a
 * shortage has lasted; a new leader starts to measure again. Times are nanoseconds of a monotonic
 * clock. Not thread-safe.
 */
public final class SpaceRelief {

    private static final long SAMPLE_INTERVAL = Duration.ofSeconds(1).toNanos();

    /** The time from a write until its report has led to a deletion, and that has freed space. */
    private static final long REACTION_TIME = Duration.ofSeconds(4).toNanos();

    private record Sample(long at, ServerReport.DeviceSpace space) {}

    private final Map<DeviceId, Sample> recent = new HashMap<>();
    private final Map<DeviceId, Sample> shortSince = new HashMap<>();
    private Map<DeviceId, Long> nearlyFullSince = Map.of();

    /** Resets the measurements after an election. */
    public void restart() {
        recent.clear();
        shortSince.clear();
        nearlyFullSince = Map.of();
    }

    /** Returns the commands to propose now. */
    public List<Command> due(TablesView tables, LeaderView leader, long now) {
        SpaceOrder order = new SpaceOrder(tables, leader);
        SpaceOrder.Deletions disposable =
                order.dropDisposable(
                        expectedGrowth(DeviceRoom.all(leader), now),
                        () -> SpaceWaits.repairWaits(tables, leader));
        List<Command> due = new ArrayList<>(disposable.commands());
        shortSince.keySet().removeAll(disposable.devices());
        nearlyFullSince =
                DeviceRoom.all(leader).stream()
                        .filter(DeviceRoom::isNearlyFull)
                        .map(DeviceRoom::id)
                        .distinct()
                        .collect(
                                Collectors.toMap(
                                        id -> id, id -> nearlyFullSince.getOrDefault(id, now)));
        Predicate<DeviceId> overdue =
                id ->
                        now - nearlyFullSince.getOrDefault(id, now)
                                >= SpaceOrder.MOVE_TIMEOUT.toNanos();
        // One device at a time: its deletions may relieve the devices of the other mirrors too.
        longestShortage(order.unrelieved(overdue), now)
                .ifPresent(device -> {
                    SpaceOrder.Deletions deletions = order.deleteRecoveryData(device);
                    due.addAll(deletions.commands());
                    shortSince.remove(device.id());
                    shortSince.keySet().removeAll(deletions.devices());
                });
        return due;
    }

    private Map<DeviceId, Long> expectedGrowth(List<DeviceRoom> devices, long now) {
        Map<DeviceId, Long> expected = new HashMap<>();
        for (DeviceRoom device : devices) {
            Sample current = new Sample(now, device.space());
            Sample last = recent.getOrDefault(device.id(), current);
            double lost = Math.max(0, last.space().freeBytes() - device.freeBytes());
            expected.put(
                    device.id(),
                    (long) (lost * REACTION_TIME / Math.max(SAMPLE_INTERVAL, now - last.at())));
            recent.put(device.id(), now - last.at() < SAMPLE_INTERVAL ? last : current);
        }
        recent.keySet().retainAll(expected.keySet());
        return expected;
    }

    /** Returns the device whose shortage has lasted longest, if that is long enough. */
    private Optional<DeviceRoom> longestShortage(List<DeviceRoom> unrelieved, long now) {
        shortSince
                .keySet()
                .retainAll(unrelieved.stream().map(DeviceRoom::id).collect(Collectors.toSet()));
        Optional<DeviceRoom> longest = Optional.empty();
        long duration = SpaceOrder.LASTING.toNanos();
        for (DeviceRoom device : unrelieved) {
            Sample since = shortSince.get(device.id());
            if (since == null || isReclaiming(device, since)) {
                shortSince.put(device.id(), new Sample(now, device.space()));
            } else if (now - since.at() >= duration) {
                duration = now - since.at();
                longest = Optional.of(device);
            }
        }
        return longest;
    }

    /** A large deletion frees its space gradually. */
    private static boolean isReclaiming(DeviceRoom device, Sample since) {
        return since.space().usedBytes() - device.space().usedBytes()
                > device.limits().nearlyFullBytes() / 32;
    }
}
