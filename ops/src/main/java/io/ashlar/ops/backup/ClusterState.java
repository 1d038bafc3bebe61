package io.ashlar.ops.backup;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.ClusterRecord;
import io.ashlar.ops.backup.store.ClusterRecords;
import io.ashlar.ops.backup.store.SavedVolume;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.ReceiverSecrets;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.tables.TableExport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A cluster as one consistent copy of its mapping tables shows it. Immutable once it is read. */
public final class ClusterState {

    /**
     * A replication group that has become the primary here.
     *
     * @param id the same until the next promotion
     * @param from the cluster that was the primary before
     * @param contentMillis the instant of the content that was promoted
     */
    record Promotion(String id, String from, long contentMillis, List<VolumeId> volumes) {}

    private final Answer.Tokens tokens;
    private final DeletionSettings deletion;
    private ClusterRow cluster = ClusterRow.UNFORMED;
    private final Map<VolumeId, VolumeRow> volumes = new LinkedHashMap<>();
    private final Map<VolumeId, Map<String, String>> settings = new HashMap<>();
    private final Map<VolumeId, DiskIdentity> adopted = new HashMap<>();
    private final List<Schedule> schedules = new ArrayList<>();
    private final Map<Long, ScheduleCalendar> calendars = new HashMap<>();
    private final Map<Long, Period> drills = new HashMap<>();
    private final Set<Long> restricted = new HashSet<>();
    private final Set<Long> derived = new HashSet<>();
    private final List<SelectorRow> selectors = new ArrayList<>();
    private final List<ReceiverRow> receivers = new ArrayList<>();
    private final Set<VolumeId> backedUp = new HashSet<>();
    private final Set<String> usedStores = new HashSet<>();
    private final List<StoreRow> stores = new ArrayList<>();
    private final List<ReplicationRow> groups = new ArrayList<>();
    private final Map<String, String> remotes = new HashMap<>();
    private final ClusterRecord record;

    private ClusterState(ClusterAccess access) {
        // The time of this answer precedes the copy, so a volume that the copy lacks has no older
        // backup unless it was deleted.
        this.tokens = new Tokens(access).list();
        this.deletion = access.ask(new Query.ShowDeletion(), Answer.Deletion.class).settings();
        TableExport.copy(access, this::add);
        this.record = describe(access);
    }

    /** Reads the tables. The client must be an operator's, which sees all of them. */
    public static ClusterState read(ClusterAccess access) {
        return new ClusterState(access);
    }

    private void add(TableRow any) {
        switch (any) {
            case TableRow.Cluster(var row) -> cluster = row;
            // The temporary volume of a drill has a name that no user can give.
            case TableRow.Volume(var row) when row.live() && ObjectNames.isValid(row.name()) ->
                    volumes.put(row.id(), row);
            case TableRow.Settings(var row) -> settings.put(row.volume(), row.settings());
            case TableRow.Identity(var row) -> adopted.put(row.volume(), row.identity());
            case TableRow.Schedule(var row) -> schedules.add(row);
            case TableRow.Job(var row) -> schedules.add(row);
            case TableRow.Calendar(long id, var row) -> calendars.put(id, row);
            case TableRow.Drill(var row) ->
                    row.every().ifPresent(every -> drills.put(row.job(), every));
            case TableRow.ProtectedJob(long job) -> restricted.add(job);
            case TableRow.Selected(var row) ->
                    row.assignments().forEach(assignment -> derived.add(assignment.schedule()));
            case TableRow.Selector(var row) -> selectors.add(row);
            case TableRow.Receiver(var row) -> receivers.add(row);
            case TableRow.Backup(var row) -> {
                backedUp.add(row.volume());
                row.inEachStore().forEach(backup -> usedStores.add(backup.store()));
            }
            case TableRow.Store(var row) -> stores.add(row);
            case TableRow.Replication(var row) -> groups.add(row);
            case TableRow.Remote(var row) -> remotes.put(row.name(), row.cluster());
            case TableRow _ -> {}
        }
    }

    private ClusterRecord describe(ClusterAccess access) {
        return new ClusterRecord(
                describe(cluster.settings(), deletion),
                volumes.values().stream().map(this::describe).toList(),
                schedules.stream().map(this::describe).toList(),
                selectors.stream().map(ClusterState::describe).toList(),
                tokens.tokens().stream()
                        .filter(token -> token.metered() && token.role() != Role.REPLICATION)
                        .map(this::describe)
                        .toList(),
                receivers.stream().map(row -> describe(row, access)).toList(),
                groups.stream().map(ReplicationRow::name).toList());
    }

    static ClusterRecord.Settings describe(ClusterSettings settings, DeletionSettings deletion) {
        return new ClusterRecord.Settings(
                settings.copyBytesPerSecond(),
                settings.repairAfter().toSeconds(),
                deletion.undeletePeriod().map(Period::seconds).orElse(0L),
                deletion.deleteSnapshotsForSpace());
    }

    private ClusterRecord.Volume describe(VolumeRow row) {
        return new ClusterRecord.Volume(
                row.id().value(),
                row.name(),
                disk(row.id()).toString(),
                VolumeSettings.of(row, settings.getOrDefault(row.id(), Map.of())).toSaved(),
                Labels.ofUsers(row.labels()),
                isReplica(row),
                backedUp.contains(row.id()));
    }

    static boolean isReplica(VolumeRow row) {
        return row.publications().of(ReplicationRow.NODE).isPresent();
    }

    private ClusterRecord.Schedule describe(Schedule row) {
        ScheduleSettings whole =
                row.settings()
                        .with(Optional.ofNullable(calendars.get(row.id())))
                        .withDrills(Optional.ofNullable(drills.get(row.id())));
        return new ClusterRecord.Schedule(
                row.volumes().stream().map(VolumeId::value).toList(),
                SavedVolume.Schedule.of(
                        new AppliedSchedule(
                                whole,
                                derived.contains(row.id()),
                                row.volumes().size() > 1,
                                restricted.contains(row.id()))));
    }

    private static ClusterRecord.Selector describe(SelectorRow row) {
        return new ClusterRecord.Selector(
                row.labels(),
                SavedVolume.Schedule.of(new AppliedSchedule(row.settings(), false, false, true)));
    }

    /** A secret that cannot be unsealed must not keep the rest from being recorded. */
    private static ClusterRecord.Receiver describe(ReceiverRow row, ClusterAccess access) {
        String secret;
        try {
            secret = ReceiverSecrets.settings(row, access::sealingKey).orElse("");
        } catch (StorageException _) {
            secret = "";
        }
        return new ClusterRecord.Receiver(row.name(), row.kind(), row.target(), secret);
    }

    private ClusterRecord.Tenant describe(TokenRow token) {
        return new ClusterRecord.Tenant(
                token.name(),
                token.hash(),
                token.role(),
                token.prefix(),
                token.quota(),
                token.limits(),
                token.lifetimeMillis(),
                token.renews() && !token.expired(atMillis()) ? 0 : token.expiresAtMillis());
    }

    public ClusterId id() {
        return cluster.id().orElseThrow();
    }

    /** The metadata leader's time just before the tables were read. */
    long atMillis() {
        return tokens.nowMillis();
    }

    public ClusterRecord record() {
        return record;
    }

    Collection<VolumeRow> volumes() {
        return volumes.values();
    }

    Optional<VolumeRow> volume(VolumeId id) {
        return Optional.ofNullable(volumes.get(id));
    }

    DiskIdentity disk(VolumeId volume) {
        return adopted.getOrDefault(volume, new DiskIdentity(id(), volume));
    }

    /** Returns the stores that runners can open: the registered ones, and those of schedules. */
    public List<BackupStoreAccess> stores() {
        return Stream.concat(
                        stores.stream().map(BackupStoreAccess::of),
                        schedules.stream()
                                .flatMap(row -> row.settings().backup().stream())
                                .map(BackupStoreAccess::of))
                .distinct()
                .toList();
    }

    List<Promotion> promotions() {
        return groups.stream()
                .filter(row ->
                        row.state().role() == GroupRole.PRIMARY && row.state().generation() > 0)
                .map(row ->
                        new Promotion(
                                row.id() + "-" + row.state().generation(),
                                remotes.getOrDefault(row.remote(), ""),
                                promotedMillis(row),
                                row.volumes()))
                .filter(promotion -> !promotion.from.isEmpty())
                .toList();
    }

    /**
     * Once the former primary has rejoined, the status no longer shows what was promoted by force.
     */
    private static long promotedMillis(ReplicationRow row) {
        boolean rejoined = row.status().peerRole().filter(role -> !role.offers()).isPresent();
        return row.state().forced() && rejoined ? 0 : row.status().syncedMillis();
    }

    /** Whether the last backup of a volume is in this store. */
    public boolean hasBackupsIn(BackupStoreAccess store) {
        return usedStores.contains(store.location());
    }

    /**
     * Updates the cluster's record in an open store.
     *
     * @return false if the store has a later version
     */
    public boolean saveTo(Backups backups, BackupStoreAccess store) {
        ClusterRecords records = backups.records(id().toString());
        String given = StoreLocation.ifRecordable(store.location()).orElse("unknown");
        // A command can reach the store under another path than the schedules.
        String location =
                stores().stream().anyMatch(known -> known.location().equals(given))
                        ? given
                        : records.at(Optional.empty())
                                .map(ClusterRecords.Version::store)
                                .orElse(given);
        return records.save(new ClusterRecords.Version(atMillis(), location, record));
    }
}
