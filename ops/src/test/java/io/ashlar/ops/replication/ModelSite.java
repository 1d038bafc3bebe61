package io.ashlar.ops.replication;

import static io.ashlar.ops.testing.MemoryCluster.registration;
import static io.ashlar.ops.testing.MemoryCluster.spaceReport;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.OfferedDevice;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated cluster: the real catalog, with one server whose volumes are models. An epoch admits
 * the writers that were published when it began.
 */
final class ModelSite implements MetadataClient, ReplicaVolumes {
    static final String GROUP = "shop";
    static final String REMOTE = "other";
    static final RemoteSettings SETTINGS =
            new RemoteSettings(List.of("https://other.example"), "/token", "", "", 0, 0, 2);

    static final int MAX_VOLUMES = 4;

    /** Stands for the publication number of a client of an unpublished volume. */
    static final long CLIENT = 0;

    private static final Holder SERVER = new Holder(new ServerId("server-1"), 1);
    private static final DeviceId DEVICE = new DeviceId(new UUID(4, 1));

    final Catalog catalog;
    long runner;
    Set<MasterId> masterKeys = Set.of();
    private long free;

    /** Runs after each command that the site has accepted. */
    Runnable afterCommand = () -> {};

    private final Map<VolumeId, Disk> disks = new HashMap<>();

    /** Also has the deleted snapshots. */
    private final Map<SnapshotId, ModelImage> snapshots = new HashMap<>();

    private final Set<SnapshotKey> taken = new HashSet<>();

    ModelSite(int number, LongSupplier clock) {
        catalog = new Catalog(new ClusterId(new UUID(1, number)), Duration.ofSeconds(2), clock);
        accept(
                registration(
                        1, SERVER.nonce(), "zone", new OfferedDevice(DEVICE, "/disk", 1L << 40)));
        setFull(false);
        accept(new Command.SetRemote(REMOTE, SETTINGS));
        replaceRunner();
    }

    void accept(Command command) {
        submit(command, Answer.class);
    }

    @Override
    public Answer ask(Query query) {
        return catalog.ask(query);
    }

    @Override
    public void close() {}

    @Override
    public Answer submit(Command command) {
        Answer answer = catalog.submit(command);
        if (!(answer instanceof Answer.Rejected)) {
            afterCommand.run();
        }
        return answer;
    }

    void setFull(boolean now) {
        free = now ? 0 : 1L << 40;
        report();
    }

    /**
     * Reports the sizes of the mirrors, on a device that leaves transfers room for this many blocks
     * in all. Returns how many are stored.
     */
    long reportSpace(int blocks) {
        List<MirrorSpace> mirrors = disks().stream().map(Disk::space).toList();
        long stored = mirrors.stream().mapToLong(MirrorSpace::bytes).sum();
        free = new SpaceLimits(1L << 40).startBytes() + (long) blocks * Blocks.SIZE - stored;
        report();
        catalog.ask(new Query.ReportSizes(SERVER.server(), 1, 0, mirrors, List.of(DEVICE)));
        return stored / Blocks.SIZE;
    }

    /** Sends a heartbeat. */
    void report() {

        catalog.ask(
                new Query.Heartbeat(
                        SERVER.server(),
                        1,
                        spaceReport("", 1, (1L << 40) - free, free)
                                .withLevel(ServerReport.LEVEL)
                                .withMasterKeys(masterKeys)
                                .withLoad(
                                        ServerLoad.NONE.withDeviceChecks(
                                                new DeviceChecks(
                                                        List.of(DEVICE),
                                                        List.of(),
                                                        List.of(),
                                                        disks.values().stream()
                                                                .flatMap(Disk::damage)
                                                                .toList())))));
    }

    void replaceRunner() {
        catalog.submit(new Command.RemoveRunner(runner++, true));
        accept(new Command.RegisterRunner(runner, "runner-" + runner));
        accept(new Command.ReportRemote(REMOTE, runner, "", ""));
    }

    void createVolume(String name) {
        accept(
                new Command.CreateVolume(
                        UUID.nameUUIDFromBytes((name + masterKeys).getBytes(UTF_8)),
                        name,
                        6L * Blocks.SIZE,
                        0,
                        new VolumePolicy(1, 1)));
    }

    /** Creates the group, with the volumes {@code data} and {@code log}. */
    void offer() {
        List<String> names = List.of("data", "log");
        names.forEach(this::createVolume);
        accept(
                new Command.CreateReplication(
                        GROUP,
                        new UUID(5, 1),
                        REMOTE,
                        names,
                        new ReplicationSettings(new Period(10), 2),
                        false));
    }

    void changeRole(RoleChange change) {
        accept(new Command.ChangeRole(GROUP, change));
    }

    /** Returns a new worker of this site's runner. */
    GroupWorker worker(RemoteCluster remote, int piecesPerStep) {
        return new GroupWorker(GROUP, runner, this, remote, this, piecesPerStep);
    }

    /** Does the coordinators' work: takes the planned snapshots, and releases the volumes. */
    void settle() {
        takeSnapshots();
        disks().forEach(disk -> disk.release(true));
    }

    RemoteCluster served() {
        return servedTo(REMOTE);
    }

    RemoteCluster servedTo(String remote) {
        return new ServedCluster(
                this,
                (_, offered) -> {
                    SnapshotKey key = offered.get();
                    return reader(key.volume(), key.snapshot());
                },
                remote);
    }

    /** Accepts a remote's offers, and returns the recorded failure. */
    String discover(RemoteCluster remote) {
        new ReplicaCreation(this, remote(), remote).run();
        return remote().failure();
    }

    private RemoteRow remote() {
        return catalog.tables().table(Schema.REMOTES).get(REMOTE).orElseThrow();
    }

    ReplicationRow group() {
        return catalog.tables().table(Schema.REPLICATIONS).get(GROUP).orElseThrow();
    }

    ReplicationState state() {
        return group().state();
    }

    Disk disk(VolumeId id) {
        return disks.computeIfAbsent(id, Disk::new);
    }

    List<Disk> disks() {
        return group().volumes().stream().map(this::disk).toList();
    }

    List<List<Integer>> content() {
        return padded(disks().stream().map(disk -> disk.live));
    }

    List<List<Integer>> content(long point) {
        List<VolumeId> volumes = group().volumes();
        return padded(
                IntStream.range(0, volumes.size())
                        .takeWhile(i ->
                                i < group().initialVolumes()
                                        || taken.contains(
                                                new SnapshotKey(
                                                        volumes.get(i), new SnapshotId(point + i))))
                        .mapToObj(i -> image(new SnapshotId(point + i))));
    }

    /** A volume that has not been added counts as zeros. */
    private static List<List<Integer>> padded(Stream<ModelImage> images) {
        return Stream.concat(images, Stream.generate(ModelImage::new))
                .limit(MAX_VOLUMES)
                .map(ModelImage::content)
                .toList();
    }

    /** Creates a volume, and adds it to the group. */
    void add(String name) {
        createVolume(name);
        accept(
                new Command.AddToReplication(
                        GROUP, List.of(name), UUID.nameUUIDFromBytes(name.getBytes(UTF_8))));
    }

    GroupSettings settings() {
        return new ReplicationGroups(this).settings(GROUP).own();
    }

    private ModelImage image(SnapshotId id) {
        return Objects.requireNonNull(snapshots.get(id));
    }

    List<SnapshotRow> snapshots() {
        return catalog.tables().snapshots().rows().stream().filter(row -> !row.deleted()).toList();
    }

    void takeSnapshots() {
        List<SnapshotRow> planned = snapshots().stream().filter(row -> !row.taken()).toList();
        for (SnapshotGroup.Stage stage :
                List.of(SnapshotGroup.Stage.READY, SnapshotGroup.Stage.HOLDING)) {
            planned.stream()
                    .filter(row -> row.group().isPresent())
                    .forEach(row ->
                            accept(
                                    new Command.AdvanceSnapshot(
                                            row.volume(),
                                            row.id(),
                                            disk(row.volume()).open(),
                                            stage)));
        }
        for (SnapshotRow row : planned) {
            Disk disk = disk(row.volume());
            long epoch = disk.open();
            disk.flush();
            snapshots.put(row.id(), disk.durable);
            taken.add(row.key());
            accept(
                    new Command.SnapshotTaken(
                            row.volume(),
                            row.id(),
                            epoch,
                            List.of(
                                    new ExtentCut(
                                            disk.row().extents().getFirst(), epoch, ++disk.seq))));
        }
    }

    @Override
    public PointReader reader(VolumeId volume, SnapshotId snapshot) {
        Supplier<SnapshotRow> row =
                () ->
                        catalog.tables()
                                .snapshots()
                                .get(new SnapshotKey(volume, snapshot))
                                .filter(found -> found.taken() && !found.deleted())
                                .orElseThrow(() ->
                                        new StorageException(
                                                ErrorCode.NOT_FOUND, "the snapshot is gone"));
        return new PointReader() {
            @Override
            public ChangeList changes(Optional<String> since, long from) {
                Optional<SnapshotMark> mark =
                        since.map(text ->
                                SnapshotMark.parse(
                                                text, catalog.tables().cluster().id().orElseThrow())
                                        .filter(found -> found.volume().equals(volume))
                                        .orElseThrow());
                return image(row.get().id())
                        .changes(
                                mark.map(found -> found.places().getFirst().seq()),
                                from,
                                row.get().sizeBytes());
            }

            @Override
            public byte[] read(List<ChangedRange> ranges) {
                ModelImage image = image(row.get().id());
                int[] blocks = ranges.stream().flatMapToInt(ModelImage::blocks).toArray();
                if (IntStream.of(blocks).anyMatch(block -> disk(volume).isBad(image, block))) {
                    throw new StorageException(ErrorCode.IO, "a block is unreadable");
                }
                return image.read(blocks);
            }
        };
    }

    @Override
    public Writer writer(VolumeId volume, long publication) {
        Disk disk = disk(volume);
        return new Writer() {
            @Override
            public void write(long offset, byte[] data, int from, int count) {
                for (int at = 0; at < count; at += Blocks.SIZE) {
                    disk.write(publication, offset + at, ByteBuffer.wrap(data).getInt(from + at));
                }
            }

            @Override
            public void zero(long offset, long length) {
                // A test may pretend that the volume is larger than its model.
                long modelled = Math.clamp(disk.row().sizeBytes() - offset, 1, length);
                for (long at = 0; at < modelled; at += Blocks.SIZE) {
                    disk.write(publication, offset + at, 0);
                }
            }

            @Override
            public void flush() {
                disk.attach(publication);
                disk.flush();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public int runSome(List<PieceCopy> copies) {
        copies.forEach(PieceCopy::run);
        return copies.size();
    }

    /** A volume and its coordinator. */
    final class Disk {
        private final VolumeId id;
        ModelImage live = new ModelImage();
        private ModelImage durable = new ModelImage();
        private long seq;

        /** 0 while no server has the lease. */
        private long epoch;

        private long admitted;
        private boolean lostPower;
        private boolean unflushedByClient;

        /** The blocks of the unreadable versions, by their sequence numbers. */
        private final Map<Long, Integer> bad = new HashMap<>();

        private Disk(VolumeId id) {
            this.id = id;
        }

        VolumeRow row() {
            return catalog.tables().volumes().get(id).orElseThrow();
        }

        private ExtentRow extent() {
            return catalog.tables().extents().get(row().extents().getFirst()).orElseThrow();
        }

        /** Makes the present version of a block unreadable, unless it was never written. */
        void corrupt(int block) {
            if (live.seq(block) > 0) {
                bad.put(live.seq(block), block);
                report();
            }
        }

        private boolean isBad(ModelImage image, int block) {
            return bad.containsKey(image.seq(block));
        }

        boolean isDamaged() {
            return bad.values().stream().anyMatch(block -> isBad(live, block));
        }

        private Stream<DamagedPage> damage() {
            return bad.entrySet().stream()
                    .map(version -> {
                        long written = live.seq(version.getValue());
                        return new DamagedPage(
                                extent().mirrors().getFirst(),
                                0,
                                List.of(1L << version.getValue()),
                                version.getKey(),
                                written == version.getKey() ? DamagedPage.CURRENT : written);
                    });
        }

        /** Continues with a mirror that has the newest sequence number, but none of the data. */
        void overrideWithZeros() {
            release(false);
            ExtentRow extent = extent();
            ((Tables) catalog.tables())
                    .put(
                            Schema.EXTENTS,
                            extent.id(),
                            extent.withOverride(
                                    new OverrideRecord(
                                            row().lease().epoch() + 1,
                                            extent.setVersion(),
                                            extent.mirrors(),
                                            List.of(),
                                            "operator",
                                            "lost",
                                            0)));
            lostPower = true;
            for (long at = 0; at < row().sizeBytes(); at += Blocks.SIZE) {
                write(published(), at, 0);
            }
            flush();
        }

        private MirrorSpace space() {
            List<SnapshotId> ids =
                    snapshots().stream()
                            .filter(each -> each.volume().equals(id) && each.taken())
                            .map(SnapshotRow::id)
                            .toList();
            return new MirrorSpace(
                    extent().mirrors().getFirst(),
                    true,
                    ids,
                    ModelImage.spans(
                            Stream.concat(ids.stream().map(ModelSite.this::image), Stream.of(live))
                                    .toList()));
        }

        long published() {
            return row().publications()
                    .of(ReplicationRow.NODE)
                    .map(Publications.Publication::number)
                    .orElse(CLIENT);
        }

        boolean admits(long publication) {
            return published() == publication || (epoch != 0 && admitted == publication);
        }

        private long open() {
            if (epoch != 0 && row().grownIn() == epoch && admitted == published()) {
                release(false);
            }
            if (epoch == 0) {
                epoch =
                        catalog.submit(
                                        new Command.AcquireLease(id, SERVER, true),
                                        Answer.LeaseGranted.class)
                                .epoch();
                admitted = published();
            }
            if (lostPower) {
                ExtentRow extent = extent();
                catalog.submit(
                        new Command.ChangeMembers(
                                List.of(
                                        new Command.Activate(
                                                extent.id(),
                                                epoch,
                                                extent.setVersion(),
                                                extent.inSync(),
                                                ++seq,
                                                true))));
                lostPower = false;
            }
            return epoch;
        }

        private void attach(long publication) {
            if (!admits(publication)) {
                throw new StorageException(ErrorCode.FENCED, "the publication has ended");
            }
            if (admitted != publication) {
                release(false);
            }
            open();
        }

        void write(long publication, long offset, int value) {
            attach(publication);
            assertTrue(offset < row().sizeBytes(), "a write is beyond its volume");
            live.put((int) (offset / Blocks.SIZE), value, ++seq);
            unflushedByClient |= publication == CLIENT;
        }

        void flush() {
            durable = new ModelImage(live);
            unflushedByClient = false;
        }

        void release(boolean reportsEnd) {
            if (epoch != 0) {
                catalog.submit(new Command.ReleaseLease(id, SERVER, epoch));
                if (reportsEnd && admitted == CLIENT) {
                    catalog.submit(new Command.RecordIdle(id, epoch, seq));
                }
                epoch = 0;
            }
        }

        /** Returns whether a client's write was lost. The next epoch records the loss. */
        boolean cutPower() {
            boolean lost = unflushedByClient;
            release(false);
            live = new ModelImage(durable);
            lostPower = true;
            unflushedByClient = false;
            return lost;
        }
    }
}
