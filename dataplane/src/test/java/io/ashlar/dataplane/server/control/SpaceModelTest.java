package io.ashlar.dataplane.server.control;

import static io.ashlar.dataplane.TestValues.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.DeviceFormat;
import io.ashlar.dataplane.store.log.LogOptions;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.metadata.model.VolumeView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random writes, trims, snapshots, clones, deletions and restarts on real device stores and a
 * catalog, and compares the leader's figures with a model. The model has no reference counts: it
 * gives each written block a number, and finds the numbers that a named volume or snapshot still
 * reaches.
 */
class SpaceModelTest {

    private static final int MIRRORS = 2;
    private static final int EXTENT_BLOCKS = 512;
    private static final int BLOCKS = 2 * EXTENT_BLOCKS;
    private static final VolumePolicy POLICY = new VolumePolicy(MIRRORS, 1);

    /**
     * A volume, or a snapshot of {@code volume}. A block's number is 0 if it has no data of its
     * own.
     */
    private record Image(
            String name,
            VolumeId volume,
            Optional<SnapshotId> snapshot,
            List<Integer> blocks,
            Optional<Image> parent) {}

    @TempDir private Path directory;
    private final Catalog catalog = new Catalog(CLUSTER);
    private final List<Server> servers = new ArrayList<>();
    private final List<Image> named = new ArrayList<>();
    private final Map<VolumeId, VolumeView> created = new HashMap<>();
    private final Map<ExtentId, Long> seqs = new HashMap<>();
    private int requests;
    private int version;
    private long now;

    private final class Server {
        final Holder self;
        final DeviceId device;
        final Path path;
        final SizeReports reports;
        LogStore store;

        Server(int n) throws IOException {
            self = new Holder(new ServerId("s" + n), n);
            device = new DeviceId(new UUID(4, n));
            path = Files.createDirectory(directory.resolve("disk" + n));
            DeviceFormat.format(path, device, CLUSTER, ByteSize.parse("256MiB"));
            store = LogStore.open(path, CLUSTER, LogOptions.DEFAULT);
            accepted(
                    new Command.RegisterServer(
                            self.server(),
                            new UUID(3, n),
                            n,
                            "zone" + n,
                            new HostPort("127.0.0.1", 7000 + n),
                            new HostPort("127.0.0.1", 8000 + n),
                            List.of(new Command.OfferedDevice(device, "/disk", 1L << 40))));
            catalog.ask(
                    new Query.Heartbeat(
                            self.server(), n, ServerReport.NONE.withLevel(ServerReport.LEVEL)));
            reports = new SizeReports(self, catalog);
            reports.add(device, reply -> reply.accept(count()));
        }

        Optional<List<MirrorSpace>> count() {
            CompletableFuture<Optional<List<MirrorSpace>>> answer = new CompletableFuture<>();
            store.countSpace(answer::complete);
            return answer.join();
        }

        void restart() {
            store.close();
            store = LogStore.open(path, CLUSTER, LogOptions.DEFAULT);
        }
    }

    @AfterEach
    void close() {
        servers.forEach(server -> server.store.close());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theFiguresAreThoseOfTheModel(int seed) throws IOException {
        for (int n = 1; n <= MIRRORS; n++) {
            servers.add(new Server(n));
        }
        Random random = new Random(seed);
        for (int step = 0; step < 300; step++) {
            step(random, "n" + step);
            if (step % 10 == 9) {
                compare();
            }
        }
    }

    @Test
    void theFiguresOfManySnapshotsComeFromFewSpans() throws IOException {
        for (int n = 1; n <= MIRRORS; n++) {
            servers.add(new Server(n));
        }
        Random random = new Random(1);
        step(random, "db");
        Image volume = named.getFirst();
        int snapshots = 40;
        for (int n = 0; n < snapshots; n++) {
            snapshot(volume, "s" + n);
            for (int i = 0; i < 40; i++) {
                change(volume, 0, new BlockRange(random.nextInt(EXTENT_BLOCKS), 1), true);
            }
            if (n % 10 == 9) {
                compare();
            }
        }
        for (MirrorSpace space : servers.getFirst().count().orElseThrow()) {
            assertTrue(space.spans().size() <= 9 * snapshots, space::toString);
        }
    }

    private void step(Random random, String name) {
        List<Image> volumes = named.stream().filter(image -> image.snapshot.isEmpty()).toList();
        List<Image> snapshots = named.stream().filter(image -> image.snapshot.isPresent()).toList();
        int choice = random.nextInt(100);
        if (volumes.isEmpty() || choice < 2) {
            create(
                    new Command.CreateVolume(
                            new UUID(5, ++requests),
                            name,
                            (long) BLOCKS * Blocks.SIZE,
                            (long) EXTENT_BLOCKS * Blocks.SIZE,
                            POLICY),
                    Optional.empty());
            return;
        }
        Image volume = volumes.get(random.nextInt(volumes.size()));
        if (choice < 62 || (choice >= 78 && snapshots.isEmpty())) {
            change(volume, random, choice < 48);
        } else if (choice < 78) {
            snapshot(volume, name);
        } else if (choice < 85) {
            Image parent = snapshots.get(random.nextInt(snapshots.size()));
            create(
                    new Command.CloneSnapshot(
                            new UUID(5, ++requests), nameOf(parent), parent.name, name, 0, POLICY),
                    Optional.of(parent));
        } else if (choice < 93) {
            Image snapshot = snapshots.get(random.nextInt(snapshots.size()));
            accepted(new Command.DeleteSnapshot(nameOf(snapshot), snapshot.name));
            named.remove(snapshot);
            collect();
        } else if (choice < 98) {
            boolean keep = random.nextBoolean();
            accepted(new Command.DeleteVolume(volume.name, true, !keep, keep).permanently());
            named.removeIf(
                    image -> keep ? image.equals(volume) : image.volume.equals(volume.volume));
            collect();
        } else {
            servers.forEach(Server::restart);
        }
    }

    private Answer accepted(Command command) {
        Answer answer = catalog.submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
        return answer;
    }

    private VolumeView view(VolumeId volume) {
        return Objects.requireNonNull(created.get(volume));
    }

    private String nameOf(Image image) {
        return view(image.volume).volume().name();
    }

    private void submit(VolumeId volume, int extent, StoreRequest request) {
        VolumeView view = view(volume);
        for (MirrorId mirror : view.extents().get(extent).mirrors()) {
            DeviceId device = catalogued(view, mirror).device();
            CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
            servers.stream()
                    .filter(server -> server.device.equals(device))
                    .forEach(server -> server.store.submit(mirror, request, answer::complete));
            assertInstanceOf(StoreAnswer.Done.class, answer.join());
        }
    }

    private static LocationRow catalogued(VolumeView view, MirrorId mirror) {
        return Objects.requireNonNull(view.locations().get(mirror));
    }

    private long append(VolumeId volume, int extent, Change change) {
        long next = seqs.merge(view(volume).extents().get(extent).id(), 1L, Long::sum);
        submit(
                volume,
                extent,
                new StoreRequest.Append(
                        new JournalRecord.Write(new Position(1, next), change, next - 1)));
        return next;
    }

    private void create(Command command, Optional<Image> parent) {
        VolumeView view = ((Answer.Volume) accepted(command)).view();
        VolumeRow row = view.volume();
        created.put(row.id(), view);
        accepted(new Command.AcquireLease(row.id(), servers.getFirst().self, false));
        for (ExtentRow extent : view.extents()) {
            submit(
                    row.id(),
                    extent.index(),
                    new StoreRequest.Create(
                            new MirrorLabel(
                                    CLUSTER,
                                    row.id(),
                                    row.name(),
                                    row.sizeBytes(),
                                    extent.id(),
                                    extent.index(),
                                    EXTENT_BLOCKS,
                                    Optional.empty(),
                                    Optional.empty())));
        }
        named.add(
                new Image(
                        row.name(),
                        row.id(),
                        Optional.empty(),
                        new ArrayList<>(Collections.nCopies(BLOCKS, 0)),
                        parent));
    }

    private void change(Image volume, Random random, boolean write) {
        int extent = random.nextInt(BLOCKS / EXTENT_BLOCKS);
        int count = 1 + random.nextInt(120);
        change(
                volume,
                extent,
                new BlockRange(random.nextInt(EXTENT_BLOCKS - count + 1), count),
                write);
    }

    private void change(Image volume, int extent, BlockRange range, boolean write) {
        int count = range.count();
        byte[] bytes = TestValues.filled(1, count * Blocks.SIZE);
        append(
                volume.volume,
                extent,
                write ? new Change.Data(range, Payload.of(bytes)) : new Change.Zero(range, true));
        for (int i = 0; i < count; i++) {
            volume.blocks.set(
                    extent * EXTENT_BLOCKS + (int) range.first() + i, write ? ++version : 0);
        }
    }

    private void snapshot(Image volume, String name) {
        Command plan =
                new Command.PlanSnapshots(
                        new UUID(5, ++requests),
                        List.of(new Command.WantedSnapshot(volume.name, name)),
                        0,
                        false);
        SnapshotId id = ((Answer.Snapshots) accepted(plan)).snapshots().getFirst().id();
        List<ExtentCut> cuts = new ArrayList<>();
        for (ExtentRow extent : view(volume.volume).extents()) {
            cuts.add(
                    new ExtentCut(
                            extent.id(),
                            1,
                            append(volume.volume, extent.index(), new Change.Snapshot(id))));
        }
        accepted(new Command.SnapshotTaken(volume.volume, id, 1, cuts));
        named.add(
                new Image(
                        name,
                        volume.volume,
                        Optional.of(id),
                        List.copyOf(volume.blocks),
                        volume.parent));
    }

    /** Does what the servers do after a deletion. */
    private void collect() {
        for (VolumeId volume : List.copyOf(created.keySet())) {
            Set<SnapshotId> kept =
                    catalog.tables().snapshots().rows().stream()
                            .filter(row -> row.volume().equals(volume))
                            .map(SnapshotRow::id)
                            .collect(Collectors.toSet());
            Optional<VolumeRow> row = catalog.tables().volumes().get(volume);
            for (int extent = 0; extent < BLOCKS / EXTENT_BLOCKS; extent++) {
                submit(
                        volume,
                        extent,
                        row.isPresent()
                                ? new StoreRequest.KeepSnapshots(
                                        kept, KnownIds.below(Long.MAX_VALUE))
                                : new StoreRequest.Drop());
                if (row.filter(VolumeRow::deleted).isPresent()) {
                    append(volume, extent, new Change.Zero(new BlockRange(0, EXTENT_BLOCKS), true));
                }
            }
            if (row.isEmpty()) {
                created.remove(volume);
            }
        }
    }

    /** Returns the bytes of one mirror in the counted images among those that the roots reach. */
    private long bytes(Predicate<Image> root, Predicate<Image> counted) {
        BitSet versions = new BitSet();
        named.stream()
                .filter(root)
                .flatMap(image ->
                        Stream.iterate(
                                Optional.of(image),
                                Optional::isPresent,
                                at -> at.flatMap(Image::parent)))
                .flatMap(Optional::stream)
                .filter(counted)
                .forEach(image -> image.blocks.forEach(versions::set));
        versions.clear(0);
        return (long) versions.cardinality() * Blocks.SIZE;
    }

    private long frees(Predicate<Image> deleted) {
        return MIRRORS * (bytes(_ -> true, _ -> true) - bytes(deleted.negate(), _ -> true));
    }

    private void compare() {
        for (Server server : servers) {
            while (!server.count().orElseThrow().stream().allMatch(MirrorSpace::counted)) {
                Thread.onSpinWait(); // each call counts more pages
            }
            server.reports.poll(now++);
        }
        Answer.SpaceUsage all =
                (Answer.SpaceUsage) catalog.ask(new Query.ShowUsage("", "", "", 1000));
        assertEquals(
                MIRRORS * bytes(_ -> true, _ -> true),
                all.prefixes().getFirst().bytes().orElseThrow().used());
        assertEquals(
                created.keySet(),
                all.volumes().stream().map(VolumeUsage::id).collect(Collectors.toSet()));
        for (VolumeUsage listed : all.volumes()) {
            Predicate<Image> own = image -> image.volume.equals(listed.id());
            long data = bytes(_ -> true, own.and(image -> image.snapshot.isEmpty()));
            long used = MIRRORS * bytes(_ -> true, own);
            assertEquals(
                    Optional.of(
                            new VolumeUsage.Bytes(
                                    data, used, used - MIRRORS * data, frees(own), 0)),
                    listed.bytes(),
                    listed::name);
            VolumeUsage shown =
                    ((Answer.VolumeUsages)
                                    catalog.ask(new Query.ShowVolumeUsage(List.of(listed.id()))))
                            .volumes()
                            .getFirst();
            assertEquals(listed.bytes(), shown.bytes());
            for (VolumeUsage.Snapshot snapshot : shown.snapshots()) {
                Predicate<Image> it = image -> image.snapshot.equals(Optional.of(snapshot.id()));
                assertEquals(
                        Optional.of(new VolumeUsage.SnapshotBytes(bytes(_ -> true, it), frees(it))),
                        snapshot.bytes(),
                        snapshot::name);
            }
        }
    }
}
