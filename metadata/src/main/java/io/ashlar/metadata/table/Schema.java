package io.ashlar.metadata.table;

import io.ashlar.common.config.MachineList;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.EndedSnapshot;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.IdentityRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JoinTokenRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.ReceiptNumber;
import io.ashlar.metadata.model.ReceiptRange;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.SecretTime;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.SnapshotClone;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotLabels;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSchedule;
import io.ashlar.metadata.model.replication.ExtentReservation;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicatedVolume;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * Declares each mapping table: its name, keys and rows. The tables in memory and in the store are
 * both made from these declarations. Names, layouts and formats are stored, and never change
 * (mapping-tables.md, "Storage format").
 */
public final class Schema {

    private static final List<TableSpec<?, ?>> DECLARED = new ArrayList<>();

    /** See {@link TablesView#volumes()}. */
    public static final TableSpec<VolumeId, VolumeRow> VOLUMES =
            declare("volumes", KeyFormat.VOLUME, message(VolumeRow.class), Schema::formatOfVolume);

    /** See {@link TablesView#names()}. */
    public static final TableSpec<String, VolumeId> NAMES =
            declare("names", KeyFormat.TEXT, KeyFormat.VOLUME.layout());

    /** See {@link TablesView#requests()}. */
    public static final TableSpec<UUID, VolumeId> REQUESTS =
            declare("requests", KeyFormat.RANDOM_ID, KeyFormat.VOLUME.layout());

    /** See {@link TablesView#extents()}. */
    public static final TableSpec<ExtentId, ExtentRow> EXTENTS =
            declare(
                    "mirrors",
                    KeyFormat.EXTENT,
                    message(ExtentRow.class),
                    row ->
                            row.losses().told().isEmpty()
                                    ? StorageFormat.ORIGINAL
                                    : StorageFormat.SAFE_DEFAULTS);

    /** See {@link TablesView#locations()}. */
    public static final TableSpec<MirrorId, LocationRow> LOCATIONS =
            declare("locations", KeyFormat.MIRROR, message(LocationRow.class));

    /** See {@link TablesView#servers()}. */
    public static final TableSpec<ServerId, ServerRow> SERVERS =
            declare(
                    "servers",
                    KeyFormat.SERVER,
                    message(ServerRow.class),
                    row ->
                            row.nvme().isPresent()
                                    ? StorageFormat.NVME_AND_API
                                    : StorageFormat.ORIGINAL);

    /** See {@link TablesView#devices()}. */
    public static final TableSpec<DeviceId, DeviceRow> DEVICES =
            declare(
                    "devices",
                    KeyFormat.DEVICE,
                    message(DeviceRow.class),
                    row ->
                            row.deviceClass().isPresent() || row.draining()
                                    ? StorageFormat.MIRROR_RULES
                                    : StorageFormat.ORIGINAL);

    /** See {@link TablesView#usage()}. */
    public static final TableSpec<DeviceId, Usage> USAGE =
            declare("usage", KeyFormat.DEVICE, message(Usage.class));

    /** See {@link TablesView#placed()}. */
    public static final TableSpec<DeviceMirror, VolumeExtent> PLACED =
            declare(
                    "placed",
                    KeyFormat.DEVICE_MIRROR,
                    new Layout<>(
                            (out, row) ->
                                    out.number(row.volume().value())
                                            .number(row.extent().value())
                                            .number(row.wanted()),
                            in ->
                                    new VolumeExtent(
                                            new VolumeId(in.number()),
                                            new ExtentId(in.number()),
                                            (int) in.number())));

    /**
     * The volumes whose lease each server holds, with the epoch: an index over {@link #VOLUMES}.
     */
    public static final TableSpec<ServerVolume, Long> HELD =
            declare("held", KeyFormat.SERVER_VOLUME, KeyFormat.NUMBER.layout());

    /**
     * What is published to each NVMe host, with the publication's number: an index over {@link
     * #VOLUMES} and {@link #SNAPSHOTS}.
     */
    public static final TableSpec<HostSubsystem, Long> PUBLISHED =
            declare(
                    "published",
                    KeyFormat.HOST_SUBSYSTEM,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.NVME_AND_API);

    /** See {@link TablesView#unsettled()}. */
    public static final TableSpec<ExtentId, VolumeId> UNSETTLED =
            declare("unsettled", KeyFormat.EXTENT, KeyFormat.VOLUME.layout());

    /** The clones of each snapshot: an index over {@link #VOLUMES}. */
    public static final TableSpec<SnapshotClone, VolumeId> CLONES =
            declare("heirs", KeyFormat.SNAPSHOT_CLONE, KeyFormat.VOLUME.layout());

    /** See {@link TablesView#snapshots()}. */
    public static final TableSpec<SnapshotKey, SnapshotRow> SNAPSHOTS =
            declare(
                    "snapshots",
                    KeyFormat.VOLUME_SNAPSHOT,
                    message(SnapshotRow.class),
                    row ->
                            row.publications().recordsAuthentication()
                                    ? StorageFormat.SELECTORS_DRILLS_AND_AUTHENTICATION
                                    : StorageFormat.SNAPSHOTS);

    /**
     * The snapshots that are not taken yet, with their volumes: an index over {@link #SNAPSHOTS}.
     */
    public static final TableSpec<SnapshotId, VolumeId> PLANNED =
            declare("planned", KeyFormat.SNAPSHOT, KeyFormat.VOLUME.layout());

    /**
     * The most recently removed snapshots, by their slot in a ring buffer. It may differ between
     * metadata peers, and rows may be missing.
     */
    public static final TableSpec<Long, EndedSnapshot> ENDED =
            declare(
                    "ended",
                    KeyFormat.NUMBER,
                    new Layout<>(
                            (out, row) ->
                                    KeyFormat.writeSnapshot(out, row.key()).number(row.number()),
                            Schema::readEnded));

    /** See {@link TablesView#schedules()}. */
    public static final TableSpec<Long, ScheduleRow> SCHEDULES =
            declare(
                    "schedules",
                    KeyFormat.NUMBER,
                    message(ScheduleRow.class),
                    StorageFormat.SNAPSHOTS);

    /** See {@link TablesView#jobs()}. */
    public static final TableSpec<Long, JobRow> JOBS =
            declare("jobs", KeyFormat.NUMBER, message(JobRow.class), StorageFormat.SNAPSHOTS);

    /** See {@link TablesView#runners()}. */
    public static final TableSpec<Long, RunnerRow> RUNNERS =
            declare("runners", KeyFormat.NUMBER, message(RunnerRow.class));

    /** See {@link TablesView#backups()}. */
    public static final TableSpec<VolumeId, BackupRow> BACKUPS =
            declare(
                    "backups",
                    KeyFormat.VOLUME,
                    message(BackupRow.class),
                    row ->
                            row.otherStores().isEmpty()
                                    ? StorageFormat.ORIGINAL
                                    : StorageFormat.SAFE_DEFAULTS);

    /** Maps a reserved former name to its volume: an index over {@link #VOLUMES}. */
    public static final TableSpec<String, VolumeId> FORMER_NAMES =
            declare(
                    "former_names",
                    KeyFormat.TEXT,
                    KeyFormat.VOLUME.layout(),
                    StorageFormat.NVME_AND_API);

    /** See {@link TablesView#tokens()}. */
    public static final TableSpec<Long, TokenRow> TOKENS =
            declare("tokens", KeyFormat.NUMBER, message(TokenRow.class), Schema::formatOfToken);

    /**
     * Maps the prefix of each metered token to the total of the volumes in {@link #NAMES} under it.
     */
    public static final TableSpec<String, Quota> PREFIX_USAGE =
            declare(
                    "prefix_usage",
                    KeyFormat.TEXT,
                    message(Quota.class),
                    StorageFormat.NVME_AND_API);

    /** The requests with an idempotency key that have succeeded. */
    public static final TableSpec<TokenKey, Receipt> RECEIPTS =
            declare(
                    "receipts",
                    KeyFormat.TOKEN_KEY,
                    message(Receipt.class),
                    StorageFormat.NVME_AND_API);

    /** The keys of each token's {@link #RECEIPTS}, oldest first. */
    public static final TableSpec<ReceiptNumber, UUID> RECEIPT_ORDER =
            declare(
                    "receipt_order",
                    KeyFormat.RECEIPT_NUMBER,
                    KeyFormat.RANDOM_ID.layout(),
                    StorageFormat.NVME_AND_API);

    /** Maps a token's id to its numbers in {@link #RECEIPT_ORDER}. */
    public static final TableSpec<Long, ReceiptRange> RECEIPT_RANGES =
            declare(
                    "receipt_ranges",
                    KeyFormat.NUMBER,
                    new Layout<>(
                            (out, row) -> out.number(row.first()).number(row.next()),
                            in -> new ReceiptRange(in.number(), in.number())),
                    StorageFormat.NVME_AND_API);

    /** The long operations, grouped by token. */
    public static final TableSpec<TokenKey, StoredOperation> OPERATIONS =
            declare(
                    "operations",
                    KeyFormat.TOKEN_KEY,
                    message(StoredOperation.class),
                    stored ->
                            stored.row().details().isPresent()
                                    ? StorageFormat.SAFE_DEFAULTS
                                    : StorageFormat.NVME_AND_API);

    /** Maps an operation's id to its token: an index over {@link #OPERATIONS}. */
    public static final TableSpec<UUID, Long> OPERATION_OWNERS =
            declare(
                    "operation_owners",
                    KeyFormat.RANDOM_ID,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.NVME_AND_API);

    /** See {@link TablesView#news()}. */
    public static final TableSpec<Long, NewsRow> NEWS =
            declare("news", KeyFormat.NUMBER, message(NewsRow.class));

    /** Maps a volume id to its rewrite that has not ended. */
    public static final TableSpec<VolumeId, RewriteRow> REWRITES =
            declare(
                    "rewrites",
                    KeyFormat.VOLUME,
                    message(RewriteRow.class),
                    StorageFormat.REWRITES);

    /** The holds that processes have placed on snapshots, by id. */
    public static final TableSpec<UUID, HoldRow> HOLDS =
            declare("holds", KeyFormat.RANDOM_ID, message(HoldRow.class), StorageFormat.REWRITES);

    /**
     * Maps a volume that was never published, except to its rewrites, to the number of changes that
     * these made to its publications.
     */
    public static final TableSpec<VolumeId, Long> REWRITE_CHANGES =
            declare(
                    "rewrite_changes",
                    KeyFormat.VOLUME,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.REWRITES);

    /** The certificates that expire soon, by daemon. Earlier releases may ignore them. */
    public static final TableSpec<String, CertificateRow> CERTIFICATES =
            declare("certificates", KeyFormat.TEXT, message(CertificateRow.class));

    /** The selectors, by id. */
    public static final TableSpec<Long, SelectorRow> SELECTORS =
            declare(
                    "selectors",
                    KeyFormat.NUMBER,
                    message(SelectorRow.class),
                    row ->
                            row.settings().calendar().isPresent()
                                    ? StorageFormat.MACHINES
                                    : StorageFormat.SELECTORS_DRILLS_AND_AUTHENTICATION);

    /** The volumes that match a selector, and the schedules that were derived for them. */
    public static final TableSpec<VolumeId, SelectedVolume> SELECTED =
            declare(
                    "selected",
                    KeyFormat.VOLUME,
                    message(SelectedVolume.class),
                    StorageFormat.SELECTORS_DRILLS_AND_AUTHENTICATION);

    /** Maps a volume to the number of its changes since it was compared with the selectors. */
    public static final TableSpec<VolumeId, Long> SELECTOR_QUEUE =
            declare(
                    "selector_queue",
                    KeyFormat.VOLUME,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.SELECTORS_DRILLS_AND_AUTHENTICATION);

    /** The progress of comparing the volumes with the selectors, as named numbers. */
    public static final TableSpec<String, Long> SELECTOR_PROGRESS =
            declare(
                    "selector_progress",
                    KeyFormat.TEXT,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.SELECTORS_DRILLS_AND_AUTHENTICATION);

    /** An index: the ids of each volume's snapshot schedules and backup schedules. */
    public static final TableSpec<VolumeSchedule, Long> VOLUME_SCHEDULES =
            declare("volume_schedules", KeyFormat.VOLUME_SCHEDULE, KeyFormat.NUMBER.layout());

    /** An index: the numbers of schedules, and of each selector's volumes. */
    public static final TableSpec<String, Long> SCHEDULE_COUNTS =
            declare("schedule_counts", KeyFormat.TEXT, KeyFormat.NUMBER.layout());

    /** Maps a master key, as {@code NAME:FINGERPRINT}, to the number of volumes that need it. */
    public static final TableSpec<String, Long> KEY_USE =
            declare("key_use", KeyFormat.TEXT, KeyFormat.NUMBER.layout());

    /** The volumes with the label of {@link MissingData}: an index over {@link #VOLUMES}. */
    public static final TableSpec<VolumeId, VolumeId> MISSING_DATA =
            declare("missing_data", KeyFormat.VOLUME, KeyFormat.VOLUME.layout());

    /** Maps a runner to the job whose drill it runs: an index over {@link #DRILLS}. */
    public static final TableSpec<Long, Long> RUNNING_DRILLS =
            declare(
                    "running_drills",
                    KeyFormat.NUMBER,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.SELECTORS_DRILLS_AND_AUTHENTICATION);

    /** Maps the id of a backup schedule to its restore drills. */
    public static final TableSpec<Long, DrillRow> DRILLS =
            declare(
                    "drills",
                    KeyFormat.NUMBER,
                    message(DrillRow.class),
                    StorageFormat.SELECTORS_DRILLS_AND_AUTHENTICATION);

    /** The ids of the backup schedules that only an administrator may change. */
    public static final TableSpec<Long, Long> PROTECTED_JOBS =
            declare(
                    "protected_jobs",
                    KeyFormat.NUMBER,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.PROTECTION_AND_SNAPSHOT_LABELS);

    /** A ring of the important cluster events that {@link #NEWS} has dropped, by slot. */
    public static final TableSpec<Long, NewsRow> OLDER_NEWS =
            declare("older_news", KeyFormat.NUMBER, message(NewsRow.class));

    /** Has one row: the next slot of {@link #OLDER_NEWS}. */
    public static final TableSpec<String, Long> OLDER_NEWS_SLOT =
            declare("older_news_slot", KeyFormat.TEXT, KeyFormat.NUMBER.layout());

    /** The labels of the snapshots that have any. */
    public static final TableSpec<SnapshotKey, SnapshotLabels> SNAPSHOT_LABELS =
            declare(
                    "snapshot_labels",
                    KeyFormat.VOLUME_SNAPSHOT,
                    message(SnapshotLabels.class),
                    StorageFormat.PROTECTION_AND_SNAPSHOT_LABELS);

    /** Has one row: how often compression was turned on or off for an existing volume. */
    public static final TableSpec<String, Long> COMPRESSION_CHANGES =
            declare("compression_changes", KeyFormat.TEXT, KeyFormat.NUMBER.layout());

    /** The keys of NVMe hosts, by NQN. */
    public static final TableSpec<String, HostKeyRow> HOST_KEYS =
            declare("host_keys", KeyFormat.TEXT, message(HostKeyRow.class), StorageFormat.MACHINES);

    /** Has one row: how often {@link #HOST_KEYS} has changed. */
    public static final TableSpec<String, Long> HOST_KEY_CHANGES =
            declare(
                    "host_key_changes",
                    KeyFormat.TEXT,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.MACHINES);

    /** The volumes that have adopted the identity of another. */
    public static final TableSpec<VolumeId, IdentityRow> IDENTITIES =
            declare(
                    "identities",
                    KeyFormat.VOLUME,
                    message(IdentityRow.class),
                    StorageFormat.DELETION);

    /** An index: the volume that has adopted each NVMe UUID. */
    public static final TableSpec<UUID, VolumeId> IDENTITY_HOLDERS =
            declare(
                    "identity_holders",
                    KeyFormat.RANDOM_ID,
                    KeyFormat.VOLUME.layout(),
                    StorageFormat.DELETION);

    /** The seq of each extent's last change when it was last reported as flushed and idle. */
    public static final TableSpec<ExtentId, Long> IDLE_EXTENTS =
            declare(
                    "idle_extents",
                    KeyFormat.EXTENT,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.DELETION);

    /** The nonce of each server's latest process that keeps {@link #IDLE_EXTENTS} valid. */
    public static final TableSpec<ServerId, Long> IDLE_REPORTERS =
            declare(
                    "idle_reporters",
                    KeyFormat.SERVER,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.DELETION);

    /**
     * What the other cluster of each replication group has told of its settings. An earlier release
     * tells nothing, and has no row.
     */
    public static final TableSpec<String, GroupSettings> PEER_SETTINGS =
            declare(
                    "peer_settings",
                    KeyFormat.TEXT,
                    message(GroupSettings.class),
                    row -> row.hasCalendars() ? StorageFormat.MACHINES : StorageFormat.DELETION);

    /** The registered backup stores, by name. */
    public static final TableSpec<String, StoreRow> STORES =
            declare(
                    "stores",
                    KeyFormat.TEXT,
                    message(StoreRow.class),
                    row ->
                            row.hasNewFields()
                                    ? StorageFormat.SAFE_DEFAULTS
                                    : StorageFormat.MACHINES);

    /** The external sources, by the id of their volume. */
    public static final TableSpec<VolumeId, SourceRow> SOURCES =
            declare(
                    "sources",
                    KeyFormat.VOLUME,
                    message(SourceRow.class),
                    StorageFormat.EXTERNAL_SOURCES);

    /** The receivers of notifications, by name. */
    public static final TableSpec<String, ReceiverRow> RECEIVERS =
            declare(
                    "receivers",
                    KeyFormat.TEXT,
                    message(ReceiverRow.class),
                    StorageFormat.MACHINES);

    /** Maps the id of a schedule to its time zone and weekday, unless these are the default. */
    public static final TableSpec<Long, ScheduleCalendar> CALENDARS =
            declare(
                    "calendars",
                    KeyFormat.NUMBER,
                    message(ScheduleCalendar.class),
                    StorageFormat.MACHINES);

    /** The other clusters, by name. */
    public static final TableSpec<String, RemoteRow> REMOTES =
            declare("remotes", KeyFormat.TEXT, message(RemoteRow.class), StorageFormat.REPLICATION);

    /** The replication groups, by name. */
    public static final TableSpec<String, ReplicationRow> REPLICATIONS =
            declare(
                    "replications",
                    KeyFormat.TEXT,
                    message(ReplicationRow.class),
                    StorageFormat.REPLICATION);

    /** An index: the group of each replicated volume. */
    public static final TableSpec<VolumeId, ReplicatedVolume> REPLICATED =
            declare(
                    "replicated",
                    KeyFormat.VOLUME,
                    message(ReplicatedVolume.class),
                    StorageFormat.REPLICATION);

    /** An index: the space that replicas have reserved. */
    public static final TableSpec<ExtentId, ExtentReservation> REPLICA_SPACE =
            declare(
                    "replica_space",
                    KeyFormat.EXTENT,
                    message(ExtentReservation.class),
                    StorageFormat.REPLICATION);

    /** The deleted volumes that can be undeleted, by {@code NAME~ID}. */
    public static final TableSpec<String, DeletedVolume> DELETED_VOLUMES =
            declare(
                    "deleted_volumes",
                    KeyFormat.TEXT,
                    message(DeletedVolume.class),
                    row ->
                            row.saved().schedules().stream()
                                            .anyMatch(saved ->
                                                    saved.settings().calendar().isPresent())
                                    ? StorageFormat.MACHINES
                                    : StorageFormat.DELETION);

    /** The settings that are not in a volume's row. A volume with only defaults has no row here. */
    public static final TableSpec<VolumeId, SettingsRow> VOLUME_SETTINGS =
            declare(
                    "volume_settings",
                    KeyFormat.VOLUME,
                    message(SettingsRow.class),
                    StorageFormat.DELETION);

    /** Has one row, once the settings were changed. */
    public static final TableSpec<String, DeletionSettings> DELETION_SETTINGS =
            declare(
                    "deletion_settings",
                    KeyFormat.TEXT,
                    message(DeletionSettings.class),
                    row -> row.explicit() ? StorageFormat.SAFE_DEFAULTS : StorageFormat.DELETION);

    /** Has one row, once encryption was turned on. */
    public static final TableSpec<String, EncryptionRow> ENCRYPTION =
            declare(
                    "encryption",
                    KeyFormat.TEXT,
                    message(EncryptionRow.class),
                    StorageFormat.SAFE_DEFAULTS);

    /** Has one row, if the cluster uses the built-in authority. */
    public static final TableSpec<String, MachineList> MACHINES =
            declare(
                    "machines",
                    KeyFormat.TEXT,
                    message(MachineList.class),
                    row ->
                            row.keys().isEmpty()
                                    ? StorageFormat.MACHINES
                                    : StorageFormat.SAFE_DEFAULTS);

    /** The join tokens, by the hashes of their secrets. */
    public static final TableSpec<String, JoinTokenRow> JOIN_TOKENS =
            declare(
                    "join_tokens",
                    KeyFormat.TEXT,
                    message(JoinTokenRow.class),
                    StorageFormat.MACHINES);

    /** When each secret was last set, by name. */
    public static final TableSpec<String, SecretTime> SECRET_TIMES =
            declare(
                    "secret_times",
                    KeyFormat.TEXT,
                    message(SecretTime.class),
                    StorageFormat.SAFE_DEFAULTS);

    /** The periodic verification of each backup store, by its location. */
    public static final TableSpec<String, VerificationRow> VERIFICATIONS =
            declare(
                    "verifications",
                    KeyFormat.TEXT,
                    message(VerificationRow.class),
                    StorageFormat.SAFE_DEFAULTS);

    /** The past load, by {@link HistoryPeriod#key}. */
    public static final TableSpec<Long, HistoryRow> HISTORY =
            declare(
                    "history",
                    KeyFormat.NUMBER,
                    message(HistoryRow.class),
                    StorageFormat.SAFE_DEFAULTS);

    /** The records of the audit log. */
    public static final TableSpec<Long, AuditRow> AUDIT =
            declare(
                    "audit",
                    KeyFormat.NUMBER,
                    message(AuditRow.class),
                    StorageFormat.SAFE_DEFAULTS);

    /**
     * The last number in {@link #AUDIT}, the first of each kind, and each token's changes today.
     */
    public static final TableSpec<String, Long> AUDIT_COUNTERS =
            declare(
                    "audit_counters",
                    KeyFormat.TEXT,
                    KeyFormat.NUMBER.layout(),
                    StorageFormat.SAFE_DEFAULTS);

    /** See {@link TablesView#cluster()}. */
    public static final TableSpec<Only, ClusterRow> CLUSTER =
            declare(
                    "cluster",
                    KeyFormat.ONLY,
                    message(ClusterRow.class),
                    row -> row.rebuilt() ? StorageFormat.SAFE_DEFAULTS : StorageFormat.ORIGINAL);

    /** See {@link TablesView#newsRange()}. */
    public static final TableSpec<Only, NewsRange> NEWS_RANGE =
            declare("news", KeyFormat.ONLY, message(NewsRange.class));

    /** See {@link TablesView#tally()}. */
    public static final TableSpec<Only, Tally> TALLY =
            declare(
                    "tally",
                    KeyFormat.ONLY,
                    new Layout<>(
                            (out, row) ->
                                    out.number(row.volumes())
                                            .number(row.mirrorsGone())
                                            .number(row.level()),
                            in -> new Tally((int) in.number(), in.number(), (int) in.number())),
                    Schema::formatOfTally);

    private Schema() {}

    /** Returns all tables. */
    public static List<TableSpec<?, ?>> tables() {
        return Collections.unmodifiableList(DECLARED);
    }

    /** Declares a table that every release either reads or may ignore. */
    private static <K, V> TableSpec<K, V> declare(String name, KeyFormat<K> key, RowFormat<V> row) {
        return declare(name, key, row, StorageFormat.ORIGINAL);
    }

    /** Declares a table whose first row raises the stored tables to this format. */
    private static <K, V> TableSpec<K, V> declare(
            String name, KeyFormat<K> key, RowFormat<V> row, StorageFormat format) {
        return declare(name, key, row, _ -> format);
    }

    /** Declares a table in which the format depends on the row. */
    private static <K, V> TableSpec<K, V> declare(
            String name, KeyFormat<K> key, RowFormat<V> row, Function<V, StorageFormat> format) {
        TableSpec<K, V> spec = new TableSpec<>(DECLARED.size(), name, key, row, format);
        DECLARED.add(spec);
        return spec;
    }

    private static <V> RowFormat<V> message(Class<V> type) {
        return new RowFormat.Message<>(type);
    }

    /**
     * A release would drop what its format lacks: the first a volume's publications, limits and
     * key, the second the rules for its mirrors, and the third its block size, labels and former
     * names.
     */
    private static StorageFormat formatOfVolume(VolumeRow row) {
        if (row.policy().allowsSingleCopy() || row.policy().minCopiesDeferred()) {
            return StorageFormat.SAFE_DEFAULTS;
        }
        if (row.publications().recordsAuthentication()) {
            return StorageFormat.SELECTORS_DRILLS_AND_AUTHENTICATION;
        }
        if (row.blockBytes() != VolumeRow.DEFAULT_BLOCK_BYTES
                || !row.labels().isEmpty()
                || !row.formerNames().isEmpty()) {
            return StorageFormat.NVME_AND_API;
        }
        if (row.policy().hasMirrorRules()) {
            return StorageFormat.MIRROR_RULES;
        }
        boolean plain =
                row.publications().equals(Publications.NONE)
                        && row.policy().limits().equals(VolumeLimits.NONE)
                        && row.policy().key().isEmpty();
        return plain ? StorageFormat.ORIGINAL : StorageFormat.SNAPSHOTS;
    }

    private static StorageFormat formatOfToken(TokenRow row) {
        if (row.periodMillis() > 0 || row.role() == Role.OPERATOR) {
            return StorageFormat.SAFE_DEFAULTS;
        }
        if (row.role() == Role.REPLICATION) {
            return StorageFormat.REPLICATION;
        }
        return row.storage().isPresent()
                ? StorageFormat.STORAGE_QUOTAS
                : StorageFormat.NVME_AND_API;
    }

    /** The previous release must not continue from the tables of a finalized upgrade. */
    private static StorageFormat formatOfTally(Tally row) {
        return row.level() >= ClusterVersion.V0_4_0.level()
                ? StorageFormat.SAFE_DEFAULTS
                : StorageFormat.ORIGINAL;
    }

    private static EndedSnapshot readEnded(Layout.Reader in) {
        SnapshotKey key = KeyFormat.readSnapshot(in);
        return new EndedSnapshot(in.number(), key);
    }
}
