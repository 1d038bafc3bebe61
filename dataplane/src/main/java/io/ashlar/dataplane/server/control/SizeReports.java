package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorSpace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells the leader the space of the server's mirrors. A report has only the mirrors that have
 * changed, so idle volumes cost nothing. A new leader refuses the next report, and then gets all
 * sizes again. One thread calls it.
 */
public final class SizeReports {

    /** The delay between two polls of the devices. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The delay while a device is counting, because each poll advances the count. */
    private static final Duration COUNTING_INTERVAL = Duration.ofMillis(200);

    /** How long a poll waits for the devices. A slower one keeps its previous sizes. */
    private static final Duration DEVICE_TIMEOUT = Duration.ofMillis(500);

    /** Without changes, an empty report is sent after this time, to find a new leader. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(3);

    /**
     * A report ends when it has this many mirrors, snapshots and spans. Each full one delays the
     * next changes by {@link #INTERVAL}.
     */
    static final int MAX_ENTRIES = 8192;

    /** A device, as {@code LogStore.countSpace} presents it. */
    public interface Source {
        void countSpace(Consumer<Optional<List<MirrorSpace>>> reply);
    }

    private final Holder self;
    private final ReportQueue unsent;
    private final Map<DeviceId, Source> devices = new ConcurrentHashMap<>();
    private final Map<DeviceId, CompletableFuture<Optional<List<MirrorSpace>>>> asked =
            new HashMap<>();
    private final Map<DeviceId, List<MirrorSpace>> latest = new LinkedHashMap<>();

    /** What the leader has once {@link #unsent} is empty. */
    private Map<MirrorId, MirrorSpace> reported = Map.of();

    private List<DeviceId> listed = List.of();
    private long queuedAt;

    /** When changes were last queued, and how long further ones wait after that. */
    private long changedAt;

    private long holdNanos;
    private Duration pause = INTERVAL;

    public SizeReports(Holder self, MetadataClient client) {
        this.self = self;
        this.unsent = new ReportQueue(client);
    }

    /** Adds a device. Thread-safe. */
    public void add(DeviceId device, Source source) {
        devices.put(device, source);
    }

    /** Returns the delay until the next {@link #poll}. */
    public Duration pause() {
        return pause;
    }

    /**
     * Polls the devices, and reports the changes.
     *
     * @param now a monotonic time in nanoseconds
     */
    public void poll(long now) {
        pollDevices();
        boolean counting =
                latest.values().stream().flatMap(List::stream).anyMatch(space -> !space.counted());
        pause = counting ? COUNTING_INTERVAL : INTERVAL;
        unsent.report(() -> queueChanges(now));
    }

    private void pollDevices() {
        devices.forEach((device, source) ->
                asked.computeIfAbsent(
                        device,
                        _ -> {
                            CompletableFuture<Optional<List<MirrorSpace>>> answer =
                                    new CompletableFuture<>();
                            source.countSpace(answer::complete);
                            return answer;
                        }));
        CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, DEVICE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        for (DeviceId device : List.copyOf(asked.keySet())) {
            Optional.ofNullable(asked.get(device))
                    .filter(CompletableFuture::isDone)
                    .ifPresent(answer -> {
                        asked.remove(device);
                        answer.join()
                                .ifPresentOrElse(
                                        spaces -> latest.put(device, spaces),
                                        () -> latest.remove(device));
                    });
        }
    }

    private void queueChanges(long now) {
        if (unsent.atStart()) {
            reported = Map.of();
            listed = List.of();
        } else if (now - changedAt < holdNanos) {
            queueIfIdle(now);
            return;
        }
        Map<MirrorId, MirrorSpace> all = new LinkedHashMap<>();
        latest.values().forEach(spaces -> spaces.forEach(space -> all.put(space.mirror(), space)));
        List<MirrorSpace> changed = new ArrayList<>();
        all.values().stream()
                .filter(space -> !space.equals(reported.get(space.mirror())))
                .forEach(changed::add);
        reported.keySet().stream()
                .filter(mirror -> !all.containsKey(mirror))
                .map(MirrorSpace::empty)
                .forEach(changed::add);
        List<DeviceId> next = List.copyOf(latest.keySet());
        if (!unsent.atStart() && changed.isEmpty() && next.equals(listed)) {
            queueIfIdle(now);
            return;
        }
        List<DeviceId> meanwhile = listed.stream().filter(next::contains).toList();
        List<MirrorSpace> batch = new ArrayList<>();
        int entries = 0;
        for (MirrorSpace space : changed) {
            if (entries >= MAX_ENTRIES) {
                queue(batch, meanwhile);
                batch.clear();
                entries = 0;
            }
            batch.add(space);
            entries += 1 + space.snapshots().size() + space.spans().size();
        }
        queue(batch, next);
        reported = all;
        listed = next;
        queuedAt = now;
        changedAt = now;
        holdNanos = (unsent.size() - 1) * INTERVAL.toNanos();
    }

    private void queueIfIdle(long now) {
        if (now - queuedAt >= IDLE_INTERVAL.toNanos()) {
            queue(List.of(), listed);
            queuedAt = now;
        }
    }

    private void queue(List<MirrorSpace> changed, List<DeviceId> complete) {
        unsent.add(number ->
                new Query.ReportSizes(self.server(), self.nonce(), number, changed, complete));
    }
}
