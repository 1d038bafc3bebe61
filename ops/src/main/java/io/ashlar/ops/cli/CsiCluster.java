package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.Attachment;
import io.ashlar.ops.csi.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** What the commands do, for the CSI driver. */
final class CsiCluster implements Cluster {

    /** The callers' own patience is about as long. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(20);

    /** A living coordinator reads its volumes' rows every second. */
    private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(3);

    private static final long POLL_NANOS = 100_000_000;

    private final MetadataClient metadata;

    CsiCluster(MetadataClient metadata) {
        this.metadata = metadata;
    }

    @Override
    public <A extends Answer> A ask(Query query, Class<A> expected) {
        return Session.accept(metadata.ask(query), expected);
    }

    @Override
    public <A extends Answer> A submit(Command command, Class<A> expected) {
        return Session.accept(metadata.submit(command), expected);
    }

    @Override
    public void grow(String volume, long bytes) {
        new VolumeGrowth(metadata, volume).run(bytes);
        new ClientReconnect(metadata, volume).run();
    }

    @Override
    public void take(SnapshotName name) {
        new SnapshotCreation(metadata, SNAPSHOT_TIMEOUT).run(List.of(name));
    }

    @Override
    public void delete(String volume) {
        Session.accept(
                new VolumeDeletion(metadata, () -> LockSupport.parkNanos(POLL_NANOS))
                        .run(new Command.DeleteVolume(volume, false)),
                Answer.Done.class);
    }

    @Override
    public void awaitServed(String volume, String export) {
        Attachment.awaitServed(servers(volume), export);
    }

    @Override
    public void awaitHeard(String volume) {
        long startNanos = System.nanoTime();
        Query query = new Query.ShowVolume(volume);
        while (ask(query, Answer.Volume.class).view().volume().outgrown()
                && System.nanoTime() - startNanos < COORDINATOR_TIMEOUT.toNanos()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Override
    public List<HostPort> servers(String volume) {
        return Addresses.of(
                ask(new Query.ShowVolume(volume), Answer.Volume.class).view(),
                ask(new Query.ListServers(), Answer.Servers.class).servers());
    }
}
