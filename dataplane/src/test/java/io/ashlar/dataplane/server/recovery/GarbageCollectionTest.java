package io.ashlar.dataplane.server.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.server.control.Notices;
import io.ashlar.dataplane.shard.HostedMirror;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.UnlistedMirror;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Checks what a server deletes after it was restored from an image. */
final class GarbageCollectionTest {
    private static final DeviceId DEVICE = new DeviceId(new UUID(3, 4));
    private static final VolumeId PARENT = new VolumeId(1);
    private static final SnapshotId GOLDEN = new SnapshotId(7);
    private static final HostedMirror OF_PARENT = mirror(1, PARENT, Lineage.NONE);
    private static final HostedMirror OF_CLONE =
            mirror(
                    2,
                    new VolumeId(2),
                    new Lineage(PARENT.value(), GOLDEN.value(), 1, Long.MAX_VALUE));
    private static final HostedMirror OTHER = mirror(3, new VolumeId(3), Lineage.NONE);

    private final Server server = new Server();
    private final GarbageCollection garbage =
            new GarbageCollection(
                    new Holder(new ServerId("s"), 1),
                    server,
                    server,
                    () -> server.devices,
                    new OverrideCandidates(new ServerId("s"), server, server::read),
                    server,
                    new Notices());

    /** A server's devices and its metadata leader. */
    private static final class Server
            implements MetadataClient, MirrorInventory, GarbageCollection.RollbackChecks {
        final Map<MirrorId, HostedMirror> hosted = new HashMap<>();
        final List<MirrorId> listed = new ArrayList<>();
        final List<MirrorId> unavailable = new ArrayList<>();
        final Set<MirrorId> needed = new HashSet<>();
        Map<VolumeId, Set<SnapshotId>> ended = Map.of();
        boolean hasGolden = true;
        boolean checked = true;
        List<DeviceId> devices = List.of(DEVICE);
        Runnable check = () -> {};

        void host(HostedMirror mirror, boolean inTables) {
            hosted.put(mirror.id(), mirror);
            if (inTables) {
                listed.add(mirror.id());
            }
        }

        @Override
        public Answer ask(Query query) {
            return switch (query) {
                case Query.ListMirrors q ->
                        new Answer.MirrorsOn(
                                listed,
                                KnownIds.below(10),
                                Map.of(),
                                q.incremental() ? KnownIds.NONE : KnownIds.below(10),
                                ended.size(),
                                0,
                                q.incremental() && q.snapshotsEnded() == 0 ? ended : Map.of());
                case Query.ListOverrideCandidates _ -> new Answer.Mirrors(unavailable);
                case Query.SelectNeededMirrors _ -> new Answer.Mirrors(List.copyOf(needed));
                default -> throw new AssertionError(query);
            };
        }

        @Override
        public Answer submit(Command command) {
            listed.add(((Command.RelistMirror) command).mirror().mirror());
            return new Answer.Done();
        }

        @Override
        public void close() {}

        @Override
        public Map<MirrorId, HostedMirror> read() {
            return Map.copyOf(hosted);
        }

        @Override
        public void drop(UnlistedMirror mirror) {
            hosted.remove(mirror.mirror());
        }

        @Override
        public void keepSnapshots(Set<MirrorId> mirrors, Answer.MirrorsOn tables) {
            hasGolden &=
                    !mirrors.contains(OF_PARENT.id())
                            || tables.snapshots().getOrDefault(PARENT, Set.of()).contains(GOLDEN);
        }

        @Override
        public void dropSnapshots(Map<VolumeId, Set<SnapshotId>> snapshots) {
            hasGolden &= !snapshots.getOrDefault(PARENT, Set.of()).contains(GOLDEN);
        }

        @Override
        public boolean covers(List<DeviceId> open) {
            return checked;
        }

        @Override
        public void repeat() {
            check.run();
        }
    }

    private static HostedMirror mirror(long id, VolumeId volume, Lineage lineage) {
        MirrorLabel label =
                new MirrorLabel(
                        TestValues.CLUSTER,
                        volume,
                        "v",
                        4096,
                        new ExtentId(id),
                        0,
                        1,
                        Optional.empty(),
                        Optional.empty());
        return new HostedMirror(
                new MirrorId(id),
                DEVICE,
                label.withLineage(Optional.of(lineage)),
                lineage.origin().isPresent() ? MirrorContent.INHERITING : MirrorContent.COMPLETE);
    }

    @Test
    void freesWhatTheTablesHaveRemoved() {
        server.host(OF_PARENT, true);
        server.host(OF_CLONE, true);
        server.host(OTHER, false);

        garbage.run();

        assertEquals(Set.of(OF_PARENT.id(), OF_CLONE.id()), server.hosted.keySet());
        assertFalse(server.hasGolden);
    }

    @Test
    void freesNothingUntilTheDevicesAreCheckedForARollback() {
        server.host(OTHER, false);
        server.checked = false;
        garbage.run();
        assertEquals(Set.of(OTHER.id()), server.hosted.keySet());

        server.checked = true;
        garbage.run();
        assertEquals(Set.of(), server.hosted.keySet());
    }

    @Test
    void checksForARollbackAgainBeforeItDeletesAMirror() {
        server.host(OTHER, false);
        server.check = () -> server.needed.add(OTHER.id());

        garbage.run();

        assertEquals(Set.of(OTHER.id()), server.hosted.keySet());
        assertEquals(List.of(OTHER.id()), server.listed);
    }

    @Test
    void checksForARollbackAgainBeforeItDeletesTheParentOfAClone() {
        server.host(OF_PARENT, true);
        server.host(OF_CLONE, true);
        server.check = () -> server.unavailable.add(OF_CLONE.id());

        garbage.run();
        server.unavailable.clear();
        server.ended = Map.of(PARENT, Set.of(GOLDEN));
        garbage.run();

        assertTrue(server.hasGolden);
    }

    @Test
    void keepsARemovedSnapshotWhileAnUnavailableMirrorIsOnAMissingDisk() {
        server.host(OF_PARENT, true);
        server.unavailable.add(OF_CLONE.id());

        garbage.run();

        assertTrue(server.hasGolden);
    }

    @Test
    void freesASnapshotThatIsDeletedWhileADiskIsMissing() {
        server.host(OF_PARENT, true);
        server.unavailable.add(OF_CLONE.id());
        garbage.run();
        server.ended = Map.of(PARENT, Set.of(GOLDEN));

        server.devices = List.of(DEVICE, new DeviceId(new UUID(5, 6))); // causes a full listing
        garbage.run();
        garbage.run();

        assertFalse(server.hasGolden);
    }

    @Test
    void keepsOnlyWhatWasRemovedBeforeTheStartUntilTheMissingDiskOpens() {
        server.host(OF_PARENT, false);
        server.host(OTHER, true);
        server.unavailable.add(OF_CLONE.id());
        garbage.run();
        server.listed.remove(OTHER.id());
        garbage.run();
        server.check = () -> fail("nothing is deleted, so no check is due");
        garbage.run();
        server.check = () -> {};
        assertEquals(Set.of(OF_PARENT.id()), server.hosted.keySet());

        server.devices = List.of(DEVICE, new DeviceId(new UUID(5, 6)));
        server.host(OF_CLONE, true);
        garbage.run();
        assertEquals(Set.of(OF_PARENT.id(), OF_CLONE.id()), server.hosted.keySet());

        server.unavailable.clear();
        garbage.run();
        assertEquals(Set.of(OF_CLONE.id()), server.hosted.keySet());
    }
}
