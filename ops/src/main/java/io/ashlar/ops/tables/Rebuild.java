package io.ashlar.ops.tables;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.ops.tables.FoundVolume.FoundExtent;
import io.ashlar.ops.tables.Inventory.Found;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rebuilds the mapping tables from descriptions of a cluster's devices. If the descriptions leave
 * the state of a volume uncertain, the operator must decide whether to recover it. No tables are
 * produced until all decisions are made, because servers delete mirrors that are not in the tables.
 * The temporary volumes of restore drills are always left out. Does no I/O.
 */
public final class Rebuild {

    private static final String LATER_WRITES = "a missing device may hold later writes";

    private static final String MAYBE_CLONE =
            "it may be a clone, because an older snapshot exists or may be on a missing device: any"
                    + " inherited blocks would read as zeros";

    private static final HostPort NOWHERE = new HostPort("0.0.0.0", 0);

    private final Inventory inventory;
    private final Answers answers;
    private final DescriptionAges ages;
    private final Map<Long, FoundVolume> volumes = new TreeMap<>();
    private final Map<Long, String> names = new HashMap<>();
    private final FoundOrigins origins = new FoundOrigins();
    private final List<Question> questions = new ArrayList<>();

    private Rebuild(List<ServerWords> servers, Answers answers) {
        inventory = Inventory.of(servers);
        ages = DescriptionAges.of(servers);
        this.answers = answers;
    }

    /** Whether devices are missing. A missing device may hold later writes of any volume. */
    public enum Missing {
        /** The operator has not said. */
        UNKNOWN,
        /** All devices are described. */
        NONE,
        /** Some devices are lost, so every volume needs a decision. */
        SOME
    }

    /**
     * The operator's decisions.
     *
     * @param accepted volumes to recover as they are on the described devices
     * @param acceptAll whether to accept every recoverable volume
     * @param leftOut volumes whose mirrors may be deleted
     * @param missing whether devices are missing
     * @param noClones whether the operator confirms that no volume is a clone
     * @param operator the operator's name
     * @param atMillis the time of the decisions, in ms since 1970
     */
    public record Answers(
            Set<Long> accepted,
            boolean acceptAll,
            Set<Long> leftOut,
            Missing missing,
            boolean noClones,
            String operator,
            long atMillis) {

        /** Copies the sets. */
        public Answers {
            accepted = Set.copyOf(accepted);
            leftOut = Set.copyOf(leftOut);
        }

        private boolean accepts(long volume) {
            return acceptAll || accepted.contains(volume);
        }
    }

    /**
     * A volume that needs the operator's decision.
     *
     * @param reasons human-readable reasons why its recovery is uncertain
     * @param acceptable whether the volume can be recovered if the operator accepts the risk
     * @param answered whether the operator has decided
     */
    public record Question(
            long volume, String name, List<String> reasons, boolean acceptable, boolean answered) {}

    /**
     * The result of a rebuild.
     *
     * @param devicesOpen whether the operator has yet to state whether any devices are missing;
     *     until then, any volume may lack writes
     * @param rows the rebuilt tables; empty while a decision is outstanding
     * @param questions the volumes that need a decision, ordered by volume id
     * @param volumes the number of recoverable volumes
     * @param mirrors the number of mirrors of the recoverable volumes
     */
    public record Result(
            boolean devicesOpen,
            List<TableRow> rows,
            List<Question> questions,
            int volumes,
            int mirrors) {

        /** Whether a decision is still missing. */
        public boolean open() {
            return devicesOpen || questions.stream().anyMatch(question -> !question.answered());
        }
    }

    /**
     * Rebuilds the tables.
     *
     * @throws StorageException as {@link Inventory#of}; {@code INVALID} if a decision names a
     *     volume that needs none
     */
    public static Result of(List<ServerWords> servers, Answers answers) {
        Rebuild rebuild = new Rebuild(servers, answers);
        rebuild.find();
        rebuild.checkAnswers();
        boolean devicesOpen = answers.missing() == Missing.UNKNOWN && !answers.acceptAll();
        boolean open = devicesOpen || !rebuild.questions.stream().allMatch(Question::answered);
        return new Result(
                devicesOpen,
                open ? List.of() : rebuild.rows(servers),
                List.copyOf(rebuild.questions),
                rebuild.volumes.size(),
                (int) rebuild.volumes.values().stream().flatMap(FoundVolume::mirrors).count());
    }

    private void find() {
        long firstSnapshot =
                inventory.mirrors().stream()
                        .flatMap(found -> found.mirror().snapshots().stream())
                        .mapToLong(ServerWords.CutWords::snapshot)
                        .min()
                        .orElse(Long.MAX_VALUE);
        Map<String, Long> owners = new HashMap<>();
        List<FoundVolume> all =
                inventory.volumes().entrySet().stream()
                        .map(entry -> FoundVolume.of(entry.getKey(), entry.getValue()))
                        .filter(volume -> !DrillVolume.isName(volume.name()))
                        .toList();
        all.stream()
                .filter(volume ->
                        volume.flaws().isEmpty() && !answers.leftOut().contains(volume.id()))
                .forEach(origins::add);
        // Process the newest volume first, so that it keeps its name. An older volume with the same
        // name was deleted while a device was offline.
        for (FoundVolume volume : all.reversed()) {
            long id = volume.id();
            List<String> reasons = new ArrayList<>(volume.flaws());
            reasons.addAll(volume.doubts());
            if (answers.missing() == Missing.SOME) {
                reasons.add(LATER_WRITES);
            }
            reasons.addAll(ages.doubts(volume));
            origins.doubt(volume).ifPresent(reasons::add);
            if (volume.lineage().isEmpty()
                    && !answers.noClones()
                    && (id > firstSnapshot || answers.missing() == Missing.SOME)) {
                reasons.add(MAYBE_CLONE);
            }
            String name = volume.name().replace(ReplicationRow.MIRROR_SUFFIX, "");
            if (volume.mirrors()
                    .anyMatch(found ->
                            found.mirror().volumeName().endsWith(ReplicationRow.MIRROR_SUFFIX))) {
                reasons.add(
                        "it was a replica, and may have parts of two points: leave it out and replicate it again, or accept it and use only a snapshot of a complete point");
            }
            if (owners.containsKey(name)) {
                Long owner = owners.get(name);
                name = "%s.%s".formatted(name, id);
                reasons.add(
                        "volume %s, which is newer, has the same name: this one would be recovered as '%s'. After a rename, either may be the one in use"
                                .formatted(owner, name));
            }
            boolean acceptable = volume.flaws().isEmpty();
            boolean leftOut = answers.leftOut().contains(id);
            if (!reasons.isEmpty()) {
                questions.addFirst(
                        new Question(
                                id,
                                volume.name(),
                                reasons,
                                acceptable,
                                leftOut || (acceptable && answers.accepts(id))));
            }
            if (!leftOut && acceptable) {
                owners.put(name, id);
                names.put(id, name);
                volumes.put(id, volume);
            }
        }
    }

    /**
     * Rejects a decision about a volume that needs none, so that a mistyped id cannot delete a
     * healthy volume.
     */
    private void checkAnswers() {
        Set<Long> asked = new HashSet<>();
        questions.forEach(question -> asked.add(question.volume()));
        for (Set<Long> answered : List.of(answers.accepted(), answers.leftOut())) {
            for (long id : answered) {
                if (!asked.contains(id)) {
                    throw new StorageException(
                            ErrorCode.INVALID,
                            inventory.volumes().containsKey(id)
                                    ? "volume %s needs no decision: it will be recovered"
                                            .formatted(id)
                                    : "none of these devices has a volume %s".formatted(id));
                }
            }
        }
    }

    private List<TableRow> rows(List<ServerWords> servers) {
        List<TableRow> rows = new ArrayList<>();
        rows.add(new TableRow.Cluster(cluster()));
        for (ServerWords server : servers) {
            ServerId id = new ServerId(server.server());
            // The server reports its addresses and zone when it registers.
            rows.add(
                    new TableRow.Server(
                            new ServerRow(
                                    id,
                                    server.identity(),
                                    "",
                                    NOWHERE,
                                    NOWHERE,
                                    ServerState.EXPIRED,
                                    0,
                                    false,
                                    Optional.empty(),
                                    Optional.empty())));
            for (ServerWords.DeviceWords device : server.devices()) {
                rows.add(
                        new TableRow.Device(
                                new DeviceRow(
                                        new DeviceId(device.id()),
                                        id,
                                        device.path(),
                                        device.capacity(),
                                        DeviceState.ONLINE,
                                        DeviceGeneration.NONE)));
            }
        }
        volumes.values().forEach(volume -> add(volume, rows));
        // The setting is lost. No new volume is left unencrypted until the operator has decided.
        if (volumes.values().stream()
                .flatMap(volume -> volume.key().stream())
                .anyMatch(key -> key.master().isGenerated())) {
            rows.add(new TableRow.Encryption(EncryptionRow.NONE.withRequired(true)));
        }
        return rows;
    }

    private ClusterRow cluster() {
        long volume = 0;
        long extent = 0;
        long mirror = 0;
        for (Found found : inventory.mirrors()) {
            MirrorWords description = found.mirror();
            volume = Math.max(volume, description.volume());
            extent = Math.max(extent, description.extent());
            mirror = Math.max(mirror, description.id());
            for (ServerWords.CutWords cut : description.snapshots()) {
                volume = Math.max(volume, cut.snapshot());
            }
            for (long member : description.inSync()) {
                mirror = Math.max(mirror, member);
            }
        }
        return ClusterRow.UNFORMED
                .asRebuilt()
                .withId(new ClusterId(inventory.cluster()))
                .withNext(new Counters(volume + 1, extent + 1, mirror + 1));
    }

    private void add(FoundVolume volume, List<TableRow> rows) {
        VolumeId id = new VolumeId(volume.id());
        // The new epoch must be higher than every epoch that a mirror has accepted, and than those
        // in the extents' histories.
        long epoch = volume.accepted() + 2;
        rows.add(
                new TableRow.Volume(
                        new VolumeRow(
                                        id,
                                        Optional.ofNullable(names.get(volume.id())).orElseThrow(),
                                        volume.bytes(),
                                        volume.extentBytes(),
                                        volume.extents().stream()
                                                .map(extent -> new ExtentId(extent.id()))
                                                .toList(),
                                        new VolumePolicy(volume.wanted(), 1).withKey(volume.key()),
                                        new Lease(epoch, Optional.empty()))
                                .withOrigin(origins.of(volume, FoundOrigins.HEAD))));
        for (int i = 0; i < volume.extents().size(); i++) {
            add(id, i, volume.extents().get(i), epoch, rows);
        }
        volume.snapshots().forEach((snapshot, at) -> rows.add(snapshot(volume, snapshot, at)));
    }

    private void add(
            VolumeId volume, int index, FoundExtent extent, long epoch, List<TableRow> rows) {
        ExtentId id = new ExtentId(extent.id());
        InSyncEstimate estimate = extent.estimate();
        List<MirrorId> inSync = ids(estimate.inSync().stream().map(MirrorWords::id).toList());
        ExtentRow row =
                new ExtentRow(
                        id,
                        volume,
                        index,
                        ids(extent.mirrors().stream().map(found -> found.mirror().id()).toList()),
                        inSync,
                        estimate.setVersion(),
                        estimate.history(), // Devices do not record past losses, so assume one:
                        // fast paths take a zero to mean that no write was ever lost.
                        1,
                        estimate.unsure() ? 0 : 1, // 0 makes the clients' next flush fail (P5)
                        List.of(),
                        0,
                        List.of(),
                        FlushedPosition.NONE,
                        List.of(),
                        LossHistory.NONE,
                        Optional.empty());
        List<String> doubts = new ArrayList<>(estimate.doubts());
        if (answers.missing() != Missing.NONE) {
            doubts.add(LATER_WRITES);
        }
        if (!doubts.isEmpty()) {
            // Record it as an override, like any operator decision that may lose writes (P6).
            List<MirrorId> abandoned = new ArrayList<>(ids(estimate.before()));
            abandoned.removeAll(inSync);
            row =
                    row.withOverride(
                            new OverrideRecord(
                                    epoch,
                                    estimate.setVersion(),
                                    inSync,
                                    abandoned,
                                    answers.operator(),
                                    "tables rebuilt from devices: " + String.join("; ", doubts),
                                    answers.atMillis()));
        }
        rows.add(new TableRow.Extent(row));
        for (Found found : extent.mirrors()) {
            rows.add(
                    new TableRow.Mirror(
                            new LocationRow(
                                    new MirrorId(found.mirror().id()),
                                    id,
                                    new ServerId(found.server()),
                                    new DeviceId(found.device().id()))));
        }
    }

    private TableRow snapshot(FoundVolume volume, long id, List<Position> places) {
        List<ExtentCut> cuts = new ArrayList<>();
        for (int i = 0; i < places.size(); i++) {
            Position at = places.get(i);
            cuts.add(
                    new ExtentCut(
                            new ExtentId(volume.extents().get(i).id()), at.epoch(), at.seq()));
        }
        return new TableRow.Snapshot(
                new SnapshotRow(
                                new SnapshotId(id),
                                new VolumeId(volume.id()),
                                "snapshot-" + id,
                                Math.min(volume.bytes(), places.size() * volume.extentBytes()),
                                0,
                                cuts)
                        .withOrigin(origins.of(volume, id))
                        .withReferences(origins.references(id)));
    }

    private static List<MirrorId> ids(List<Long> mirrors) {
        return mirrors.stream().map(MirrorId::new).toList();
    }
}
