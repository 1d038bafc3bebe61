package io.ashlar.ops.replication;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.PointTransfer;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * What a simulated runner sees of both clusters. Anything can happen before and after each call.
 * The planted bugs are here too.
 */
final class FaultyPorts implements MetadataClient, RemoteCluster, ReplicaVolumes {

    /** A defect that the simulation must find. */
    enum Bug {
        NONE,
        /** The runner places no hold on the last point before a loss. */
        NO_HOLD,
        /** The replica's own changes are not listed. */
        NO_UNION,
        /** A flush does not wait for the writes. */
        COMMIT_BEFORE_FLUSH,
        /** A point is committed when its first volume is complete. */
        COMMIT_BY_VOLUME,
        /** A writer is admitted after its publication was replaced. */
        DEPOSED_RUNNER_WRITES
    }

    private final ModelSite site;
    private final RemoteCluster remote;
    private final Bug bug;
    private final Runnable fault;
    private final List<Runnable> delayed;

    /**
     * Creates the ports.
     *
     * @param fault may throw, or let other actors run
     * @param delayed receives the writes that arrive after their sender has given up
     */
    FaultyPorts(ModelSite site, ModelSite other, Bug bug, Runnable fault, List<Runnable> delayed) {
        this.site = site;
        this.remote = other.served();
        this.bug = bug;
        this.fault = fault;
        this.delayed = delayed;
    }

    private <T> T faulty(Supplier<T> call) {
        fault.run();
        T result = call.get();
        fault.run();
        return result;
    }

    @Override
    public Answer ask(Query query) {
        return faulty(() -> site.ask(query));
    }

    @Override
    public void close() {}

    @Override
    public Answer submit(Command command) {
        return faulty(() -> site.submit(planted(command)));
    }

    private Command planted(Command command) {
        if (bug == Bug.NO_HOLD && command instanceof Command.HoldSnapshot c) {
            return new Command.ReleaseHold(c.row().id());
        }
        if (bug == Bug.COMMIT_BY_VOLUME
                && command instanceof Command.AdvanceReplication c
                && c.state()
                        .transfer()
                        .flatMap(PointTransfer::cursor)
                        .filter(cursor -> cursor.volume() == 1)
                        .isPresent()) {
            return new Command.AdvanceReplication(
                    c.name(),
                    c.id(),
                    c.step(),
                    c.state().writing(new PointTransfer.Cursor(2, 0, 0, 0), List.of()),
                    c.status());
        }
        return command;
    }

    @Override
    public GroupSettings settings(String group, UUID id, Period every) {
        return faulty(() -> remote.settings(group, id, every));
    }

    @Override
    public OfferedGroups groups() {
        return faulty(remote::groups);
    }

    @Override
    public GroupOffer call(String group, PeerCall call) {
        return faulty(() -> remote.call(group, call));
    }

    @Override
    public PointReader reader(String group, UUID id, long point, int volume) {
        return faultyReader(() -> remote.reader(group, id, point, volume), false);
    }

    @Override
    public PointReader reader(VolumeId volume, SnapshotId snapshot) {
        return faultyReader(
                () -> site.reader(volume, snapshot),
                bug == Bug.NO_UNION && !site.state().reverts());
    }

    private PointReader faultyReader(Supplier<PointReader> reader, boolean hidesChanges) {
        return new PointReader() {
            @Override
            public ChangeList changes(Optional<String> since, long from) {
                return hidesChanges && since.isPresent()
                        ? ChangeList.NONE
                        : faulty(() -> reader.get().changes(since, from));
            }

            @Override
            public byte[] read(List<ChangedRange> ranges) {
                return faulty(() -> reader.get().read(ranges));
            }
        };
    }

    @Override
    public Writer writer(VolumeId volume, long publication) {
        return new Writer() {
            private Writer target() {
                return site.writer(
                        volume,
                        bug == Bug.DEPOSED_RUNNER_WRITES
                                ? site.disk(volume).published()
                                : publication);
            }

            @Override
            public void write(long offset, byte[] data, int from, int count) {
                send(() -> target().write(offset, data, from, count));
            }

            @Override
            public void zero(long offset, long length) {
                send(() -> target().zero(offset, length));
            }

            @Override
            public void flush() {
                fault.run();
                target().flush();
            }

            @Override
            public void close() {}
        };
    }

    private void send(Runnable write) {
        delayed.add(write);
        fault.run();
        if (bug != Bug.COMMIT_BEFORE_FLUSH) {
            delayed.remove(write);
            write.run();
        }
    }

    @Override
    public int runSome(List<PieceCopy> copies) {
        return site.runSome(copies);
    }
}
