package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.InSyncMirror;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Simulates a process's rollback checks and its reporting of flushes. */
final class RollbackWatch {
    private final ServerProcess process;
    private final World world;
    private final ModelDevice device;
    private final Map<ExtentId, ExtentFlush> flushes = new LinkedHashMap<>();

    RollbackWatch(ServerProcess process) {
        this.process = process;
        this.world = process.server().world();
        this.device = process.server().device();
    }

    /** Advances the device's generation; true if the device was rolled back. */
    boolean advance() {
        DeviceGeneration registered = world.metadata().generation(device.device());
        device.generation(
                world.injector()
                        .stores(device.generation().next(registered, world.rng().nextLong())));
        return device.generation().rolledBack();
    }

    /** Reports every in-sync mirror of the device, until none is left. */
    void quarantine(Runnable then) {
        device.mirrors().forEach(mirror -> mirror.suspect(world.eventQueue().now()));
        list(members -> {
            if (members.isEmpty()) {
                device.generation(device.generation().reported());
                then.run();
            } else {
                report(members, () -> quarantine(then));
            }
        });
    }

    /** Periodically reports the in-sync mirrors that lack flushed data. */
    void check(Predicate<InSyncMirror> lacksFlushedData) {
        Runnable again =
                () ->
                        process.after(
                                world.rng().between(Nanos.seconds(1), Nanos.seconds(4)),
                                () -> check(lacksFlushedData));
        list(members -> report(members.stream().filter(lacksFlushedData).toList(), again));
    }

    private void list(Consumer<List<InSyncMirror>> then) {
        AtomicBoolean over = new AtomicBoolean();
        world.metadata()
                .ask(
                        process,
                        new Query.ListInSyncMirrors(device.device(), 0),
                        answer -> {
                            if (answer instanceof Answer.InSyncMirrors page
                                    && !over.getAndSet(true)) {
                                then.accept(page.mirrors());
                            }
                        });
        process.after(
                Nanos.seconds(1),
                () -> {
                    if (!over.getAndSet(true)) {
                        list(then);
                    }
                });
    }

    private void report(List<InSyncMirror> members, Runnable then) {
        if (members.isEmpty()) {
            then.run();
        } else {
            new RetriedCommand(
                            process,
                            new Command.ReportRollback(process.holder(), device.device(), members),
                            _ -> process.after(Nanos.millis(10), then))
                    .begin();
        }
    }

    /** A coordinator of this process has completed a flush. The report may get lost. */
    void flushed(ExtentFlush flush) {
        if (flushes.isEmpty()) {
            process.after(
                    world.rng().skewed(Nanos.millis(100), Nanos.seconds(2)),
                    () -> {
                        world.metadata()
                                .submit(
                                        process,
                                        new Command.RecordFlushes(List.copyOf(flushes.values())),
                                        _ -> {});
                        flushes.clear();
                    });
        }
        flushes.put(flush.extent(), flush);
    }
}
