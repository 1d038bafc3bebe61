package io.ashlar.ops.csi;

import io.ashlar.common.api.Internal;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.action.Answers;
import io.ashlar.ops.action.MetadataRequests;
import io.ashlar.ops.action.SnapshotCreation;
import io.ashlar.ops.action.VolumeDeletion;
import io.ashlar.ops.action.VolumeGrowth;
import io.ashlar.ops.action.VolumePublication;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.Attachment;
import java.time.Duration;
import java.util.List;

/**
 * Implements the CSI driver's {@link Cluster} with a metadata client and the shared operations in
 * {@code io.ashlar.ops.action}.
 */
@Internal
public final class CsiCluster implements Cluster {

    /** About as long as the timeout of the Kubernetes sidecar that makes the call. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(20);

    private final MetadataClient metadata;

    public CsiCluster(MetadataClient metadata) {
        this.metadata = metadata;
    }

    @Override
    public <A extends Answer> A ask(Query query, Class<A> expected) {
        return Answers.expect(metadata.ask(query), expected);
    }

    @Override
    public <A extends Answer> A submit(Command command, Class<A> expected) {
        return Answers.expect(metadata.submit(command), expected);
    }

    @Override
    public void grow(String volume, long bytes) {
        new VolumeGrowth(metadata, volume).run(bytes, /* reconnect= */ true);
    }

    @Override
    public void take(SnapshotName name) {
        new SnapshotCreation(metadata, SNAPSHOT_TIMEOUT).run(List.of(name));
    }

    @Override
    public void delete(String volume) {
        new VolumeDeletion(metadata).run(new Command.DeleteVolume(volume, false));
    }

    @Override
    public void awaitServed(String volume, String export) {
        Attachment.awaitServed(servers(volume), export);
    }

    @Override
    public void awaitHeard(String volume) {
        new VolumePublication(MetadataRequests.over(metadata), volume).awaitCoordinator();
    }

    @Override
    public List<HostPort> servers(String volume) {
        return Addresses.of(
                ask(new Query.ShowVolume(volume), Answer.Volume.class).view(),
                ask(new Query.ListServers(), Answer.Servers.class).servers());
    }
}
