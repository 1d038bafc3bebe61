package io.ashlar.metadata.codec;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.LeaseBasis;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.model.Avoided;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.model.ClassUsage;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.EndedSnapshot;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.FoundSnapshot;
import io.ashlar.metadata.model.Freeze;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.HostKeyStatus;
import io.ashlar.metadata.model.HostPaths;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.MoveView;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.Owner;
import io.ashlar.metadata.model.PathCondition;
import io.ashlar.metadata.model.PrefixUsage;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.PublishedSubsystem;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.ReceiptNumber;
import io.ashlar.metadata.model.ReceiptRange;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.RequestResult;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.SnapshotClone;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotLabels;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.SparedIds;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.UnlistedMirror;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeContent;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSchedule;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.GroupHealth;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.LostRange;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.ReplicatedVolume;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** At least one sample of every encoded type, with a distinct value in every field. */
public final class Samples {

    private static final UUID UUID_1 = new UUID(0x0102030405060708L, 0x8910111213141516L);
    private static final ClusterId CLUSTER = new ClusterId(UUID_1);
    private static final ServerId SERVER = new ServerId("server-1");
    private static final DeviceId DEVICE = new DeviceId(new UUID(3, 4));
    private static final VolumeId VOLUME = new VolumeId(300);
    private static final ExtentId EXTENT = new ExtentId(301);
    private static final MirrorId MIRROR = new MirrorId(302);
    private static final MirrorId OTHER = new MirrorId(303);
    private static final Holder HOLDER = new Holder(SERVER, -7);
    private static final HostPort PEER = new HostPort("10.0.0.1", 7201);
    private static final HostPort NBD = new HostPort("::1", 10809);
    private static final VolumePolicy POLICY = new VolumePolicy(3, 2);
    private static final VolumePolicy LIMITED =
            new VolumePolicy(3, 1, new VolumeLimits(500, 100 << 20, Duration.ofSeconds(30)));

    private static final MasterId MASTER = new MasterId("2026", "0123456789abcdef");
    private static final VolumePolicy ENCRYPTED =
            POLICY.withKey(Optional.of(new WrappedKey(UUID_1, MASTER, "c2VhbGVk")));

    private static final ClusterSettings SETTINGS =
            new ClusterSettings(1L << 28, Duration.ofMinutes(5));

    static final VolumeRow VOLUME_ROW =
            new VolumeRow(
                    VOLUME,
                    "db",
                    1L << 40,
                    16L << 30,
                    List.of(EXTENT),
                    POLICY,
                    new Lease(9, Optional.of(HOLDER)));
    static final ExtentRow EXTENT_ROW =
            new ExtentRow(
                    EXTENT,
                    VOLUME,
                    5,
                    List.of(MIRROR, OTHER),
                    List.of(OTHER),
                    8,
                    List.of(new EpochStart(1, 1), new EpochStart(9, 1L << 33)),
                    2,
                    0,
                    List.of(),
                    0,
                    List.of(),
                    FlushedPosition.NONE,
                    List.of(),
                    LossHistory.NONE,
                    Optional.empty());
    private static final SnapshotId SNAPSHOT = new SnapshotId(304);
    private static final long AT = 1_795_000_000_000L;
    private static final MaintenanceWindow WINDOW =
            new MaintenanceWindow(AT - 9, AT, MaintenanceWindow.Check.ALLOW_NO_SPARE, false);
    private static final ExtentCut CUT = new ExtentCut(EXTENT, 9, 1L << 33);
    private static final SnapshotRow SNAPSHOT_ROW =
            new SnapshotRow(SNAPSHOT, VOLUME, "monday", 1L << 40, AT, List.of(CUT));
    private static final Origin ORIGIN = new Origin(new VolumeId(77), new SnapshotId(78), 2);
    private static final SnapshotRow INHERITED_SNAPSHOT =
            SNAPSHOT_ROW.withOrigin(Optional.of(ORIGIN)).withReferences(3).asDeleted();
    private static final SnapshotRow GROUPED_SNAPSHOT =
            SNAPSHOT_ROW.inGroup(new SnapshotGroup(SNAPSHOT, 2, SnapshotGroup.Stage.CUT, 9));
    private static final ScheduleRow SCHEDULE_ROW =
            new ScheduleRow(
                    303,
                    List.of(VOLUME),
                    ScheduleSettings.ofSnapshots(new Recurrence(new Period(3600), 900), 24),
                    AT,
                    "too many");
    private static final OverrideRecord OVERRIDE =
            new OverrideRecord(
                    10,
                    8,
                    List.of(MIRROR),
                    List.of(OTHER),
                    "ann",
                    "server-2 burnt",
                    1_795_000_000_000L);
    static final LocationRow LOCATION_ROW = new LocationRow(MIRROR, EXTENT, SERVER, DEVICE);
    static final ServerRow SERVER_ROW =
            new ServerRow(
                    SERVER,
                    UUID_1,
                    "zone-a",
                    PEER,
                    NBD,
                    ServerState.EXPIRED,
                    -9,
                    false,
                    Optional.empty(),
                    Optional.empty());
    static final DeviceRow DEVICE_ROW =
            new DeviceRow(
                    DEVICE, SERVER, "/disk/1", 1L << 41, DeviceState.FAILED, DeviceGeneration.NONE);
    private static final KnownIds.Range SPARED = new KnownIds.Range(30, 40);
    static final List<TableRow> TABLE_ROWS =
            List.of(
                    new TableRow.Cluster(
                            new ClusterRow(
                                    Optional.of(CLUSTER),
                                    new Counters(305, 302, 304),
                                    SETTINGS,
                                    6,
                                    new SparedIds(
                                            List.of(SPARED),
                                            List.of(SPARED, new KnownIds.Range(50, 60))),
                                    true,
                                    0,
                                    false)),
                    new TableRow.Server(SERVER_ROW),
                    new TableRow.Device(DEVICE_ROW),
                    new TableRow.Volume(VOLUME_ROW),
                    new TableRow.Extent(EXTENT_ROW),
                    new TableRow.Mirror(LOCATION_ROW),
                    new TableRow.Snapshot(SNAPSHOT_ROW),
                    new TableRow.Schedule(SCHEDULE_ROW),
                    new TableRow.Request(UUID_1, VOLUME));
    private static final VolumeView VIEW =
            new VolumeView(
                    VOLUME_ROW,
                    List.of(EXTENT_ROW),
                    Map.of(MIRROR, LOCATION_ROW),
                    Map.of(SERVER, SERVER_ROW),
                    List.of(),
                    List.of(),
                    false);

    private static final Answer.Handover HANDOVER =
            new Answer.Handover(VOLUME, 9, SERVER, new ServerId("server-2"));

    private static final RewriteRow REWRITE =
            new RewriteRow(
                    VOLUME,
                    new UUID(5, 6),
                    new RewriteSource(
                            RewriteSource.Kind.RESTORE,
                            "db@monday",
                            "7/9",
                            8192,
                            "/store",
                            "/key",
                            true),
                    "until-restore",
                    true,
                    true,
                    UUID_1,
                    "process 7 on a",
                    new RewriteProgress(
                            3,
                            RewriteProgress.Phase.WRITING,
                            RewriteProgress.Undo.SNAPSHOT,
                            List.of(8192L, 0L),
                            List.of(4096L, 0L),
                            "stopped",
                            Optional.empty()),
                    1_795_000_000_000L);

    private static final CertificateRow CERTIFICATES =
            new CertificateRow(
                    new DaemonName(DaemonName.Kind.SERVER, "s1"),
                    List.of(new CertificateExpiry("/tls/ca.pem", true, 1_795_000_000_000L)),
                    1_794_000_000_000L);

    private static final HostKeyRow HOST_KEY =
            new HostKeyRow("nqn.h", "a-", "bmV3", Optional.of("a2V5"), true);

    private static final HoldRow HOLD =
            new HoldRow(
                    UUID_1,
                    new SnapshotKey(VOLUME, new SnapshotId(9)),
                    "a backup",
                    1_795_000_000_000L);

    private static final UnlistedMirror UNLISTED =
            new UnlistedMirror(new MirrorId(301), VOLUME, new ExtentId(302), DEVICE);

    private static final MirrorCheck CHECK =
            new MirrorCheck(
                    Set.of(DEVICE),
                    Map.of(
                            new MirrorId(1),
                            MirrorContent.COMPLETE,
                            new MirrorId(2),
                            MirrorContent.INHERITING,
                            new MirrorId(3),
                            MirrorContent.PARTIAL,
                            new MirrorId(4),
                            MirrorContent.MISSING));

    private static final SettingsRow STORED =
            new SettingsRow(VOLUME, Map.of("deleteProtection", "true"));

    private Samples() {}

    private static final FlushedPosition FLUSHED = new FlushedPosition(8, 1L << 34);
    private static final ExtentFlush FLUSH = new ExtentFlush(EXTENT, 9, FLUSHED);
    private static final InSyncMirror MEMBER = new InSyncMirror(MIRROR, VOLUME, 4, FLUSHED);
    private static final DeviceGeneration GENERATION = new DeviceGeneration(12, -3);

    private static final JobRow JOB =
            new JobRow(
                    310,
                    List.of(VOLUME, new VolumeId(77)),
                    ScheduleSettings.ofBackups(
                            new Recurrence(new Period(3600), 9000),
                            new BackupTask(
                                    "s3://bucket/a",
                                    "/etc/key",
                                    new BackupTask.Keep(1, 2, 3, 4, 5)),
                            Optional.empty()),
                    new JobState(6, 7, "runner-1", true, AT - 2, AT, AT - 1, 8, "full"));
    private static final DrillRun DRILL_RUN = new DrillRun(310, 4, 7);
    private static final DrillRow DRILL =
            new DrillRow(
                    310,
                    Optional.of(new Period(604_800)),
                    new JobState(4, 7, "runner-1", true, 1, 2, 3, 1, "no key"),
                    AT,
                    "a pack is missing",
                    Optional.of(new DrillVolume(VOLUME, List.of(4096L, 0L))));
    private static final RunnerRow RUNNER = new RunnerRow(7, "runner-1", 310);
    private static final BackupRow BACKUP =
            new BackupRow(VOLUME, SNAPSHOT, AT, "/backups", "night", List.of());

    private static final NvmePort NVME = new NvmePort(new HostPort("10.0.0.1", 4420), 510);
    private static final Publications HOSTS = Publications.NONE.with("nqn.host", true, true);

    private static final Map<String, String> LABELS = Map.of("tier", "gold", "a.io/b", "");
    private static final Quota QUOTA = new Quota(1L << 40, 20);
    private static final TokenRow TOKEN =
            new TokenRow(
                    320,
                    "ci",
                    "ab",
                    Role.VOLUMES,
                    "ci-",
                    QUOTA,
                    AT,
                    AT + 1000,
                    Optional.empty(),
                    0);
    private static final StorageQuota STORAGE = new StorageQuota(1L << 42, 100, 1L << 41);
    private static final VolumeUsage VOLUME_USAGE =
            new VolumeUsage(
                    VOLUME,
                    "db~3",
                    true,
                    1 << 20,
                    3,
                    "base@v1",
                    2,
                    Optional.of(new VolumeUsage.Bytes(4, 18, 6, 0, 0)),
                    List.of(
                            new VolumeUsage.Snapshot(
                                    SNAPSHOT,
                                    "s",
                                    true,
                                    Optional.of(new VolumeUsage.SnapshotBytes(0, 0))),
                            new VolumeUsage.Snapshot(SNAPSHOT, "t", false, Optional.empty())));
    private static final RequestKey KEY = new RequestKey(UUID_1, -5);
    private static final OperationAttempt ATTEMPT = new OperationAttempt(UUID_1, 2);
    private static final OperationRow OPERATION =
            new OperationRow(
                    UUID_1,
                    320,
                    -5,
                    "restore",
                    "db",
                    2,
                    OperationRow.State.FAILED,
                    0.5,
                    "full",
                    Optional.of(ErrorCode.OVER_QUOTA),
                    AT,
                    AT + 1,
                    Optional.empty());

    private static final ScheduleSettings SELECTED_BACKUPS =
            ScheduleSettings.ofBackups(
                    new Recurrence(new Period(86_400), 9000),
                    new BackupTask("/store", "/key", new BackupTask.Keep(1, 2, 3, 4, 5)),
                    Optional.of(new Period(604_800)));
    private static final Opener OPENER =
            new Opener("web", new UUID(1, 2), new UUID(3, 4), "nbd0", new UUID(5, 6), "");
    private static final SnapshotLabels SNAPSHOT_LABELS =
            new SnapshotLabels(new SnapshotKey(VOLUME, new SnapshotId(9)), LABELS);
    private static final StoreRow STORE =
            new StoreRow("main", "s3://b/p", "0a1b", "sealed", "/kit", false, 0, 0);
    private static final VerificationRow VERIFICATION =
            new VerificationRow(
                    "/s",
                    "main",
                    1,
                    new VerificationRow.Settings(2, 3),
                    4,
                    5,
                    Optional.of(new VerificationRow.Pass(6, 7, 8, "db", 9)),
                    new VerificationRow.Claim(10, true, 11, "gone"),
                    List.of(
                            new VerificationRow.Damage(
                                    "db", "/key", 12, List.of("b"), "rot", List.of("p"), -13)),
                    true,
                    "");
    private static final SourceRow.Claim SOURCE_CLAIM = new SourceRow.Claim(7, new UUID(9, 8));
    private static final SourceRow SOURCE =
            new SourceRow(
                    VOLUME,
                    new UUID(9, 7),
                    new RewriteSource(
                            RewriteSource.Kind.RESTORE,
                            "db@monday",
                            "c/1/2",
                            0,
                            "/store",
                            "/key",
                            true),
                    List.of(4096L, 0L, 8192L),
                    List.of(2048L, 0L, 8192L),
                    Optional.of(SOURCE_CLAIM),
                    new SourceProgress(
                            true,
                            "away",
                            2,
                            List.of(0L, 0L, 4096L),
                            1 << 20,
                            List.of(new SourceProgress.Sample(5, -6))),
                    3);
    private static final ReceiverRow RECEIVER =
            new ReceiverRow(
                    "admins",
                    new UUID(9, 6),
                    "mail",
                    "ops@example.com",
                    "secret",
                    true,
                    2,
                    new Delivery(
                            List.of(new Delivery.Announced("server-down", "s1")), "refused", 1));
    private static final AttachedClient CLIENT =
            new AttachedClient(VOLUME, SERVER, "nbd", "10.0.0.9", false);
    private static final ScheduleCalendar CALENDAR =
            new ScheduleCalendar("Europe/Berlin", "sunday");
    private static final SelectorRow SELECTOR = new SelectorRow(320, LABELS, SELECTED_BACKUPS);
    private static final Assignment ASSIGNMENT =
            new Assignment(List.of(320L, 321L), Assignment.State.SCHEDULED, 322);
    private static final EncryptionRow ENCRYPTION =
            new EncryptionRow(
                    true,
                    List.of(new EncryptionRow.Key(MASTER, "c2VhbGVk", 7, true)),
                    Optional.of(MASTER),
                    3);
    private static final DeletionSettings DELETION =
            DeletionSettings.of(Optional.of(new Period(3600)), true);
    private static final DeletedVolume DELETED =
            new DeletedVolume(
                    VOLUME,
                    "db",
                    AT,
                    AT + 1,
                    true,
                    new DeletedVolume.Saved(
                            List.of("old"),
                            List.of(new DeletedVolume.Schedule(310, SELECTED_BACKUPS, true)),
                            List.of(ASSIGNMENT),
                            Optional.of(BACKUP),
                            Optional.of(REWRITE)));
    private static final SelectedVolume SELECTED =
            new SelectedVolume(
                    VOLUME,
                    Stream.of(Assignment.State.values())
                            .map(state -> new Assignment(List.of(320L), state, 322))
                            .toList());

    private static final AuditRow AUDIT =
            new AuditRow(
                    7,
                    AT,
                    AuditEntry.refusal(
                            "alice@a", "10.0.0.9", "volume.delete", "db", ErrorCode.DENIED, "why"));

    static List<Event> events() {
        return List.of(
                new Event.ClusterFormed(CLUSTER, 0),
                new Event.ServerRegistered(OptionalLong.of(-8), SERVER_ROW, List.of(DEVICE_ROW)),
                new Event.ServerRegistered(OptionalLong.empty(), SERVER_ROW, List.of()),
                new Event.DeviceReported(SERVER, DEVICE, DeviceState.ONLINE),
                new Event.ServerExpired(SERVER, 12),
                new Event.ServerReturned(SERVER, 12),
                new Event.VolumeCreated(
                        UUID_1,
                        new Counters(300, 301, 302),
                        VOLUME_ROW,
                        List.of(EXTENT_ROW),
                        List.of(LOCATION_ROW)),
                new Event.VolumeDeleted(VOLUME, new Lease(9, Optional.empty()), false, false, ""),
                new Event.LeaseGranted(VOLUME, 8, HOLDER, LeaseBasis.FREE),
                new Event.LeaseGranted(VOLUME, 8, HOLDER, LeaseBasis.EXPIRED),
                new Event.LeaseGranted(VOLUME, 8, HOLDER, LeaseBasis.REPLACED),
                new Event.LeaseGranted(VOLUME, 8, HOLDER, LeaseBasis.FORCED),
                new Event.LeaseReleased(VOLUME, HOLDER, 9),
                new Event.MembersChanged(
                        List.of(
                                new Command.Activate(
                                        EXTENT, 9, 8, List.of(MIRROR, OTHER), 77, true),
                                new Command.RemoveMember(EXTENT, 9, 9, MIRROR),
                                new Command.AddMember(EXTENT, 9, 10, MIRROR))),
                new Event.MembersChanged(List.of(new Command.RecordLossTold(EXTENT, 9, 10, 2, 0))),
                new Event.MirrorsPlanned(
                        EXTENT,
                        6,
                        List.of(MIRROR, OTHER),
                        List.of(MIRROR),
                        new Counters(300, 301, 303),
                        List.of(LOCATION_ROW)),
                new Event.ServerDraining(SERVER, true),
                new Event.SettingsChanged(SETTINGS),
                new Event.Overridden(
                        VOLUME, EXTENT, new Lease(9, Optional.of(HOLDER)), OVERRIDE, false),
                new Event.VolumeGrown(
                        VOLUME,
                        1L << 40,
                        1L << 41,
                        new Counters(300, 301, 302),
                        List.of(EXTENT_ROW),
                        List.of(LOCATION_ROW)),
                new Event.ServerRemoved(SERVER, -9),
                new Event.DeviceRemoved(SERVER, DEVICE),
                new Event.VolumeDeleted(VOLUME, new Lease(9, Optional.empty()), true, false, ""),
                new Event.SnapshotsPlanned(
                        UUID_1,
                        new Counters(304, 302, 303),
                        List.of(
                                new SnapshotRow(
                                        SNAPSHOT, VOLUME, "monday", 1L << 40, AT, List.of()))),
                new Event.SnapshotTaken(VOLUME, SNAPSHOT, 9, List.of(CUT), 0),
                new Event.SnapshotDeleted(VOLUME, SNAPSHOT),
                new Event.SnapshotsPlanned(
                        UUID_1, new Counters(304, 302, 303), List.of(INHERITED_SNAPSHOT)),
                new Event.OriginLeft(VOLUME, 9),
                new Event.SnapshotsPlanned(
                        UUID_1, new Counters(304, 302, 303), List.of(GROUPED_SNAPSHOT)),
                new Event.SnapshotAdvanced(VOLUME, SNAPSHOT, 9, SnapshotGroup.Stage.READY),
                new Event.SnapshotGivenUp(VOLUME, SNAPSHOT, "too late"),
                new Event.VolumePublished(
                        VOLUME,
                        new Publications(4, List.of())
                                .with("node-a", true, true)
                                .with("node-b", false, false)),
                new Event.ScheduleSet(new Counters(304, 302, 303), SCHEDULE_ROW, 0),
                new Event.ScheduleRemoved(303, true),
                new Event.ScheduleFired(
                        303, AT, new Counters(304, 302, 303), List.of(SNAPSHOT_ROW.of(303))),
                new Event.ScheduleFailed(303, AT, "too many"),
                new Event.SnapshotExpired(VOLUME, SNAPSHOT, "/disk"),
                new Event.VolumeConfigured(VOLUME, POLICY, LIMITED),
                new Event.VolumeConfigured(VOLUME, POLICY, ENCRYPTED),
                new Event.SnapshotTaken(VOLUME, SNAPSHOT, 9, List.of(CUT), 1L << 30),
                new Event.FlushesRecorded(List.of(FLUSH)),
                new Event.MirrorsRolledBack(DEVICE, List.of(MEMBER)),
                new Event.ServerRegistered(
                        OptionalLong.empty(),
                        SERVER_ROW,
                        List.of(
                                new DeviceRow(
                                        DEVICE,
                                        SERVER,
                                        "/disk",
                                        1,
                                        DeviceState.ONLINE,
                                        GENERATION))),
                new Event.ScheduleSet(new Counters(310, 2, 3), JOB, 0),
                new Event.JobRemoved(310),
                new Event.JobRequested(310, 6),
                new Event.JobStarted(
                        310, 6, 7, AT, new Counters(304, 2, 3), List.of(SNAPSHOT_ROW.of(310))),
                new Event.JobNotStarted(310, 6, AT, "full"),
                new Event.JobEnded(310, 6, true, "full"),
                new Event.BackupRecorded(BACKUP, 310, 6),
                new Event.RunnerRegistered(7, "runner-1"),
                new Event.RunnerRemoved(7, "gone"),
                new Event.MaintenanceChanged(
                        SERVER,
                        Optional.of(WINDOW.asExpired()),
                        Optional.of(WINDOW),
                        List.of(new ServerId("server-2"))),
                new Event.FlattenRequested(VOLUME),
                new Event.VolumeTrimmed(VOLUME),
                new Event.DeviceClassSet(
                        SERVER, DEVICE, new DeviceClass("hdd"), DeviceClass.Source.CONFIGURATION),
                new Event.MovesStarted(
                        new Counters(5, 6, 302),
                        MirrorMove.Reason.FILL,
                        List.of(new Event.MovesStarted.Start(4, OTHER, LOCATION_ROW, 1L << 33))),
                new Event.DeviceDraining(DEVICE, true),
                new Event.BalancerSwitched(false),
                new Event.DeviceSlowChanged(DEVICE, true, "200 ms"),
                new Event.VolumeDeleted(VOLUME, new Lease(9, Optional.empty()), false, true, ""),
                new Event.NvmeAdvertised(HOLDER, Optional.of(NVME.address())),
                new Event.NvmeAdvertised(HOLDER, Optional.empty()),
                new Event.SnapshotPublished(VOLUME, SNAPSHOT, HOSTS),
                new Event.VolumeDeleted(VOLUME, new Lease(9, Optional.empty()), false, false, "db"),
                new Event.VolumeRenamed(VOLUME, "db", "old", true),
                new Event.VolumeLabelled(VOLUME, Map.of("tier", "iron"), LABELS),
                new Event.TokenCreated(TOKEN),
                new Event.TokenRevoked(320),
                new Event.Delegated(
                        320,
                        Optional.of(KEY),
                        Optional.of(ATTEMPT),
                        AT,
                        List.of(VOLUME),
                        "db",
                        "flattened",
                        new Event.FlattenRequested(VOLUME)),
                new Event.Delegated(
                        320,
                        Optional.empty(),
                        Optional.empty(),
                        AT,
                        List.of(),
                        "",
                        "",
                        new Event.RequestRecorded(RequestResult.DONE)),
                new Event.RequestRecorded(
                        new RequestResult(RequestResult.Kind.SNAPSHOTS, List.of(300L, 304L))),
                new Event.OperationStarted(new StoredOperation(OPERATION, new UUID(3, 4), 5)),
                new Event.OperationUpdated(
                        ATTEMPT, OperationRow.State.SUCCEEDED, 1, "{}", Optional.empty(), AT),
                new Event.RewriteStarted(REWRITE, 7),
                new Event.RewriteUpdated(VOLUME, UUID_1, REWRITE.progress(), 1_795_000_000_000L),
                new Event.RewriteEnded(VOLUME, UUID_1, RewriteRow.End.UNDONE),
                new Event.SnapshotHeld(HOLD, true),
                new Event.HoldReleased(UUID_1),
                new Event.VolumePublished(
                        VOLUME, new Publications(2, List.of()).withNumbered("nqn.host", true)),
                new Event.TokenCreated(TOKEN.withStorage(STORAGE)),
                new Event.CertificatesReported(
                        CERTIFICATES, List.of(new DaemonName(DaemonName.Kind.API, "a:1"))),
                new Event.ScheduleSet(
                        new Counters(310, 2, 3),
                        JOB.with(JOB.settings().withDrills(Optional.of(new Period(604_800)))),
                        AT),
                new Event.DrillRequested(310, 3, AT),
                new Event.DrillStarted(DRILL_RUN, AT),
                new Event.DrillVolumeCreated(
                        DRILL_RUN,
                        new Counters(300, 301, 302),
                        VOLUME_ROW,
                        List.of(EXTENT_ROW),
                        List.of(LOCATION_ROW),
                        List.of(4096L)),
                new Event.DrillVolumeDeleted(DRILL_RUN, VOLUME),
                new Event.DrillEnded(DRILL_RUN, "a pack is missing", true, AT),
                new Event.SelectorSet(LABELS, SELECTED_BACKUPS),
                new Event.SelectorRemoved(320),
                new Event.ScheduleSet(
                        new Counters(304, 302, 303),
                        SCHEDULE_ROW.with(SCHEDULE_ROW.settings().with(Optional.of(CALENDAR))),
                        0),
                new Event.ScheduleSet(
                        new Counters(310, 2, 3),
                        JOB.with(
                                JOB.settings()
                                        .withDrills(Optional.of(new Period(60)))
                                        .with(Optional.of(CALENDAR))),
                        5),
                new Event.StoreSet(STORE),
                new Event.StoreRemoved("main", "0a1b"),
                new Event.SelectorsApplied(
                        4,
                        AT,
                        List.of(
                                new Event.SelectorsApplied.Change(
                                        VOLUME,
                                        2,
                                        List.of(
                                                new Event.SelectorsApplied.Planned(
                                                        ASSIGNMENT, Optional.of(SELECTED_BACKUPS)),
                                                new Event.SelectorsApplied.Planned(
                                                        ASSIGNMENT, Optional.empty())))),
                        301),
                new Event.OperationCancelled(
                        new OperationAttempt(new UUID(5, 6), 2), 1_800_000_000_000L),
                new Event.JobProtected(77),
                new Event.Conditional(
                        new VolumeVersion(VOLUME, "db", 512, new VolumePolicy(3, 1), LABELS),
                        new Event.FlattenRequested(VOLUME)),
                new Event.SnapshotLabelled(Map.of("old", "1"), SNAPSHOT_LABELS),
                new Event.RemoteChanged(
                        "dr",
                        Optional.of(ReplicationSamples.REMOTE),
                        Optional.of(ReplicationSamples.REMOTE)),
                new Event.ReplicationChanged(ReplicationSamples.GROUP, 4),
                new Event.PointsDropped(
                        new Event.ReplicationChanged(ReplicationSamples.GROUP, 4), "dropped"),
                new Event.ReplicationDeleted("shop", ReplicationSamples.ID, 12, true),
                new Event.IdleRecorded(VOLUME, 2, 3),
                new Event.IdleExtentsRecorded(HOLDER, List.of(FLUSH)),
                new Event.DeletionConfigured(DELETION),
                new Event.VolumeSoftDeleted(
                        new Event.VolumeDeleted(VOLUME, VOLUME_ROW.lease(), true, true, "db"),
                        AT,
                        AT + 1),
                new Event.VolumeUndeleted(VOLUME, AT, "db", AT + 1),
                new Event.VolumePurged(VOLUME, AT, "for space"),
                new Event.VolumeSettingsChanged(
                        new Event.VolumeConfigured(
                                VOLUME, new VolumePolicy(3, 1), new VolumePolicy(2, 1)),
                        new Event.VolumeLabelled(VOLUME, Map.of(), LABELS),
                        Map.of("a", "b"),
                        STORED.settings()),
                new Event.CreatedWithSettings(
                        new Event.VolumeCreated(
                                UUID_1, new Counters(1, 2, 3), VOLUME_ROW, List.of(), List.of()),
                        STORED.settings()),
                new Event.IdentityAdopted(ReplicationSamples.IDENTITY),
                new Event.ReplicationRevised(
                        ReplicationSamples.GROUP.withVolumes(
                                List.of(VOLUME, new VolumeId(30)), List.of(UUID_1)),
                        2),
                new Event.PeerSettingsRecorded(
                        "shop",
                        ReplicationSamples.ID,
                        ReplicationSamples.SETTINGS,
                        Optional.of(new Period(60))),
                new Event.ReplicaRenamed(VOLUME, "db", "old"),
                new Event.MachinesChanged(
                        1, MachineSamples.LIST, Optional.of(MachineSamples.TOKEN), "joined"),
                new Event.JoinTokensChanged(
                        Optional.of(MachineSamples.TOKEN),
                        List.of(MachineSamples.TOKEN),
                        "created"),
                new Event.HostKeyChanged("nqn.h", Optional.empty(), Optional.of(HOST_KEY)),
                new Event.RequestsExpired(List.of(UUID_1)),
                new Event.ReceiverAdded(RECEIVER),
                new Event.ReceiverRemoved("admins", RECEIVER.id()),
                new Event.ReceiverTestRequested("admins", RECEIVER.id()),
                new Event.DeliveryRecorded("admins", RECEIVER.id(), RECEIVER.delivery()),
                new Event.CreatedFromSource(new Event.SourceAbandoned(VOLUME), SOURCE),
                new Event.SourceChanged(VOLUME, 2, Optional.of(SOURCE)),
                new Event.SourceChanged(VOLUME, 3, Optional.empty()),
                new Event.SourceAbandoned(VOLUME),
                new Event.TokenRenewed(320, 5),
                new Event.VersionRaised(17),
                new Event.StoreSet(STORE.withKitConfirmed(true)),
                new Event.VerificationChanged(VERIFICATION, true),
                new Event.VolumePublished(
                        VOLUME,
                        new Publications(
                                1,
                                List.of(
                                        new Publications.Publication(
                                                1,
                                                "owner:web:nbd0",
                                                false,
                                                true,
                                                Optional.of(new Owner(OPENER, 5)))))),
                new Event.FreezeRecorded(VOLUME, SNAPSHOT, Consistency.FILE_SYSTEM, "why"),
                new Event.SecretsResealed(
                        List.of(MachineSamples.SEALED), List.of(MachineSamples.RESEALED)),
                new Event.MachinesChanged(
                        2, MachineSamples.REPLACING, Optional.empty(), "new keys"),
                new Event.EncryptionConfigured(ENCRYPTION),
                new Event.BackupForgotten(VOLUME, "/store", BACKUP.snapshot(), Optional.of(BACKUP)),
                new Event.LoadRecorded(HistorySamples.ROW));
    }

    static List<Command> commands() {
        return List.of(
                new Command.CreateVolume(UUID_1, "db", -1, 1L << 30, POLICY),
                new Command.DeleteVolume("db", true),
                new Command.RegisterServer(
                        SERVER,
                        UUID_1,
                        -9,
                        "zone-a",
                        PEER,
                        NBD,
                        List.of(new Command.OfferedDevice(DEVICE, "/disk/1", 1L << 41)),
                        0),
                new Command.ReportDevice(SERVER, DEVICE, true),
                new Command.AcquireLease(VOLUME, HOLDER, true),
                new Command.ReleaseLease(VOLUME, HOLDER, 9),
                new Command.ChangeMembers(
                        List.of(
                                new Command.Activate(EXTENT, 9, 8, List.of(MIRROR), 77, true),
                                new Command.RemoveMember(EXTENT, 9, 9, MIRROR),
                                new Command.AddMember(EXTENT, 9, 10, MIRROR))),
                new Command.ExpireServer(SERVER, 12),
                new Command.ReturnServer(SERVER, 12),
                new Command.FormCluster(CLUSTER),
                new Command.ChangeMembers(List.of(new Command.RecordLossTold(EXTENT, 9, 10, 2, 0))),
                new Command.DrainServer(SERVER, true),
                new Command.PlanMirrors(
                        EXTENT, 6, List.of(MIRROR, OTHER), List.of(MIRROR), Optional.of(DEVICE)),
                new Command.Configure(SETTINGS),
                new Command.OverrideInSync(
                        EXTENT,
                        8,
                        MIRROR,
                        "ann",
                        "server-2 burnt",
                        1_795_000_000_000L,
                        Command.OverrideInSync.Loss.FLUSHED_WRITES),
                new Command.GrowVolume(VOLUME, 1L << 41),
                new Command.RemoveServer(SERVER, false),
                new Command.RemoveDevice(SERVER, DEVICE),
                new Command.DeleteVolume("db", false, true),
                new Command.PlanSnapshots(
                        UUID_1, List.of(new Command.WantedSnapshot("db", "monday")), AT, false),
                new Command.SnapshotTaken(VOLUME, SNAPSHOT, 9, List.of(CUT)),
                new Command.DeleteSnapshot("db", "monday"),
                new Command.CloneSnapshot(UUID_1, "db", "monday", "test", 1L << 41, POLICY),
                new Command.OriginCopied(VOLUME, 9),
                new Command.PlanSnapshots(
                        UUID_1, List.of(new Command.WantedSnapshot("db", "monday")), AT, true),
                new Command.AdvanceSnapshot(VOLUME, SNAPSHOT, 9, SnapshotGroup.Stage.HOLDING),
                new Command.GiveUpSnapshot(VOLUME, SNAPSHOT, "too late"),
                new Command.PublishVolume("db", "node-a", true, true),
                new Command.UnpublishVolume("db", "node-a", 7),
                new Command.RemoveSchedule(303, true),
                new Command.FireSchedule(303, AT, AT + 1),
                new Command.ExpireSnapshot(VOLUME, SNAPSHOT, "/disk"),
                new Command.ConfigureVolume(VOLUME, POLICY, LIMITED),
                new Command.CreateVolume(UUID_1, "db", -1, 1L << 30, ENCRYPTED),
                new Command.RecordFlushes(List.of(FLUSH)),
                new Command.ReportRollback(HOLDER, DEVICE, List.of(MEMBER)),
                new Command.RegisterServer(
                        SERVER,
                        UUID_1,
                        -7,
                        "a",
                        PEER,
                        NBD,
                        List.of(new Command.OfferedDevice(DEVICE, "/disk", 1, GENERATION)),
                        0),
                new Command.RemoveJob(310),
                new Command.RequestJob(310, 6),
                new Command.StartJob(310, 6, 7, AT),
                new Command.EndJob(310, 6, true, "full"),
                new Command.RecordBackup(BACKUP, 310, 6),
                new Command.RegisterRunner(7, "runner-1"),
                new Command.RemoveRunner(7, true),
                new Command.EnterMaintenance(
                        SERVER, Duration.ofHours(1), MaintenanceWindow.Check.NONE),
                new Command.ExitMaintenance(SERVER),
                new Command.ExpireMaintenance(SERVER, AT),
                new Command.FlattenVolume(VOLUME),
                new Command.RecordTrimmed(VOLUME),
                new Command.SetDeviceClass(
                        SERVER, DEVICE, new DeviceClass("hdd"), DeviceClass.Source.OPERATOR),
                new Command.MoveMirrors(
                        List.of(MIRROR, OTHER), List.of(DEVICE), MirrorMove.Reason.DRAIN),
                new Command.DrainDevice(SERVER, DEVICE, true),
                new Command.SwitchBalancer(false),
                new Command.SetDeviceSlow(DEVICE, true, "200 ms"),
                new Command.DeleteVolume("db", false, false, true),
                new Command.AdvertiseNvme(HOLDER, Optional.of(NVME.address())),
                new Command.CreateVolume(
                        UUID_1, "db", 1L << 30, 0, POLICY, 4096, Map.of(), Map.of()),
                new Command.RenameVolume("db", "old", true),
                new Command.SetLabels("db", LABELS, Set.of("y", "x")),
                new Command.CreateToken(
                        "ci",
                        "ab",
                        Role.ADMIN,
                        "ci-",
                        QUOTA,
                        Duration.ofDays(90),
                        StorageQuota.NONE),
                new Command.RevokeToken("ci"),
                new Command.OnBehalf(
                        320,
                        Optional.of(KEY),
                        Optional.of(ATTEMPT),
                        new Command.FlattenVolume(VOLUME)),
                new Command.OnBehalf(
                        320,
                        Optional.empty(),
                        Optional.empty(),
                        new Command.DeleteVolume("db", false)),
                new Command.RecordRequest("db", "handover"),
                new Command.StartOperation(
                        UUID_1, -5, "restore", "db", new UUID(3, 4), false, Optional.empty()),
                new Command.UpdateOperation(
                        ATTEMPT,
                        OperationRow.State.FAILED,
                        0.5,
                        "no",
                        Optional.of(ErrorCode.DENIED)),
                new Command.CreateVolume(UUID_1, "db", 1L << 30, 0, POLICY).withLabels(LABELS),
                new Command.CloneSnapshot(UUID_1, "db", "s", "copy", 0, POLICY).withLabels(LABELS),
                new Command.DeleteVolume("db", true).expecting(VOLUME),
                new Command.StartOperation(
                        UUID_1, 1, "restore", "db", UUID_1, true, Optional.empty()),
                new Command.StartRewrite(REWRITE, 7, true),
                new Command.UpdateRewrite(VOLUME, UUID_1, REWRITE.progress(), List.of(4096L, 0L)),
                new Command.EndRewrite(VOLUME, UUID_1, RewriteRow.End.FINISHED),
                new Command.HoldSnapshot(HOLD, true),
                new Command.ReleaseHold(UUID_1),
                new Command.RelistMirror(HOLDER, UNLISTED),
                new Command.OverrideInSync(
                        UNLISTED.extent(),
                        4,
                        UNLISTED.mirror(),
                        "ann",
                        "image",
                        5,
                        Command.OverrideInSync.Loss.MISSING_BLOCKS),
                new Command.CreateToken(
                        "ci", "ab", Role.VOLUMES, "ci-", QUOTA, Duration.ofDays(90), STORAGE),
                new Command.ReportCertificates(CERTIFICATES.daemon(), CERTIFICATES.certificates()),
                new Command.OverrideInSync(
                        EXTENT,
                        3,
                        MIRROR,
                        "op",
                        "power cut",
                        5,
                        Command.OverrideInSync.Loss.UNFLUSHED_WRITES),
                new Command.RequestDrill(310, 3),
                new Command.StartDrill(DRILL_RUN),
                new Command.CreateDrillVolume(
                        DRILL_RUN, UUID_1, VOLUME, 1L << 33, List.of(4096L, 0L)),
                new Command.DeleteDrillVolume(DRILL_RUN, VOLUME),
                new Command.EndDrill(DRILL_RUN, "a pack is missing", true),
                new Command.SetSelector(
                        LABELS,
                        ScheduleSettings.ofSnapshots(new Recurrence(new Period(3600), 60), 24)),
                new Command.RemoveSelector(320),
                new Command.SetSchedule(
                        List.of("db"), SELECTED_BACKUPS.with(Optional.of(CALENDAR)), 5),
                new Command.SetStore(STORE),
                new Command.RemoveStore("main", "0a1b"),
                new Command.ApplySelectors(),
                new Command.PublishVolume("db", "nqn.host", true, true, Optional.of(true), false),
                new Command.DrainServer(SERVER, true, /* force= */ true),
                new Command.RemoveServer(SERVER, /* force= */ true),
                new Command.CancelOperation(new UUID(5, 6)),
                new Command.ProtectJob(77),
                new Command.IfMatch("db", List.of("7-00ff"), new Command.DeleteVolume("db", false)),
                new Command.LabelSnapshot("s", new Command.SetLabels("db", LABELS, Set.of("old"))),
                new Command.PublishVolume("db", "nqn.host", true, true, Optional.of(true), true),
                new Command.SetRemote("dr", ReplicationSamples.REMOTE.settings()),
                new Command.RemoveRemote("dr"),
                new Command.ReportRemote("dr", 4, "cluster", "failure"),
                new Command.CreateReplication(
                        "shop",
                        ReplicationSamples.ID,
                        "dr",
                        List.of("db"),
                        ReplicationSettings.DEFAULT,
                        true),
                new Command.ConfigureReplication("shop", ReplicationSettings.DEFAULT),
                new Command.DeleteReplication("shop", true),
                new Command.ChangeRole("shop", RoleChange.FORCE_PROMOTE),
                new Command.ServePeer(
                        "shop",
                        "dr",
                        new PeerCall(
                                ReplicationSamples.ID,
                                "cluster",
                                GroupRole.REPLICA,
                                -1,
                                PeerCall.Action.HAND_OVER,
                                9,
                                10,
                                11,
                                0)),
                new Command.AdvanceReplication(
                        "shop",
                        ReplicationSamples.ID,
                        13,
                        ReplicationSamples.GROUP.state(),
                        ReplicationSamples.GROUP.status()),
                new Command.DropPoints("shop", List.of(5L), "/disk"),
                new Command.RecordIdle(VOLUME, 2, 3),
                new Command.RecordIdleExtents(HOLDER, List.of(FLUSH)),
                new Command.ConfigureDeletion(DELETION),
                new Command.DeleteVolume("db", true, true, true).expecting(VOLUME).permanently(),
                new Command.UndeleteVolume(VOLUME, "db"),
                new Command.PurgeVolume(VOLUME, AT, "for space"),
                new Command.ChangeSettings("db", STORED.settings()),
                new Command.CreateVolume(
                                UUID_1,
                                "db",
                                8192,
                                1 << 20,
                                new VolumePolicy(3, 1),
                                4096,
                                LABELS,
                                Map.of())
                        .withSettings(STORED.settings()),
                new Command.CloneSnapshot(
                                UUID_1,
                                "db",
                                "s",
                                "copy",
                                8192,
                                new VolumePolicy(3, 1),
                                LABELS,
                                Map.of())
                        .withSettings(STORED.settings()),
                new Command.AdoptIdentity(ReplicationSamples.IDENTITY),
                new Command.AddToReplication("shop", List.of("db"), UUID_1),
                new Command.MatchVolumes(
                        "shop", ReplicationSamples.ID, 3, 1, List.of("db"), List.of(UUID_1)),
                new Command.ReportPeriod("shop", ReplicationSamples.ID, "dr", new Period(60)),
                new Command.RecordPeerSettings(
                        "shop", ReplicationSamples.ID, ReplicationSamples.SETTINGS),
                new Command.RestoreMachines(MachineSamples.LIST),
                MachineSamples.createToken("e".repeat(64)),
                new Command.RevokeJoinToken(MachineSamples.TOKEN.id()),
                new Command.EnrolMachine(
                        MachineSamples.TOKEN.hash(), MachineSamples.MEMBER, Optional.of("old")),
                new Command.SetHostVolumes("b", List.of("web*")),
                new Command.RemoveMachine("b"),
                new Command.CreateHostKey("nqn.h", "a-", "a2V5"),
                new Command.RotateHostKey("nqn.h", "bmV3"),
                new Command.ConfirmHostKey("nqn.h", "bmV3", true),
                new Command.RemoveHostKey("nqn.h", true),
                new Command.ExpireRequests(List.of(UUID_1)),
                new Command.AddReceiver(RECEIVER),
                new Command.RemoveReceiver("admins", RECEIVER.id()),
                new Command.TestReceiver("admins", RECEIVER.id()),
                new Command.RecordDelivery("admins", RECEIVER.id(), RECEIVER.delivery()),
                new Command.CreateFromSource(
                        new Command.CreateVolume(
                                SOURCE.id(), "db", 1 << 20, 0, new VolumePolicy(2, 1)),
                        SOURCE.id(),
                        SOURCE.source(),
                        SOURCE.dataBytes(),
                        SOURCE.storedBytes(),
                        SOURCE.progress()),
                new Command.ClaimSource(VOLUME, 2, SOURCE_CLAIM),
                new Command.ReportSource(VOLUME, SOURCE_CLAIM, SOURCE.progress()),
                new Command.ChangeSource(VOLUME, SOURCE.source()),
                new Command.AbandonSource(VOLUME),
                new Command.RemoveSource(VOLUME),
                new Command.RenewToken("ci", true),
                new Command.FinalizeUpgrade(true),
                new Command.ChangeVerification(VERIFICATION),
                new Command.TakeVolume(VOLUME, OPENER, true),
                new Command.RecordFreeze(VOLUME, SNAPSHOT, Consistency.FROZEN, "why"),
                new Command.TakeVolume(
                        VOLUME,
                        new Opener(
                                "web",
                                OPENER.machine(),
                                OPENER.boot(),
                                "nbd0",
                                OPENER.request(),
                                "vm"),
                        true),
                new Command.RecordAction(
                        "backup.delete", "db@a", "store=main", Optional.of(ErrorCode.IO)),
                new Command.RecordAudit(List.of(AUDIT.entry())),
                new Command.OnBehalf(
                        1,
                        Optional.empty(),
                        Optional.empty(),
                        new Command.RemoveJob(2),
                        "10.0.0.9"),
                MachineSamples.ANNOUNCEMENT,
                new Command.Reseal(
                        List.of(MachineSamples.SEALED), List.of(MachineSamples.RESEALED)),
                new Command.ConfigureEncryption(ENCRYPTION),
                new Command.ForgetBackup(VOLUME, "/store", BACKUP.snapshot(), Optional.of(BACKUP)),
                new Command.StartOperation(
                        UUID_1,
                        1,
                        "drain",
                        "",
                        UUID_1,
                        false,
                        Optional.of(
                                new OperationRow.Details("token:a", Map.of("server", "s1"), true))),
                new Command.RecordLoad(HistorySamples.ROW));
    }

    private static final ServerReport REPORT =
            new ServerReport(
                    "0.1.0",
                    List.of(
                            new ServerReport.Unreached(
                                    new ServerId("server-2"),
                                    -8,
                                    Duration.ofMillis(5250),
                                    "Connection refused")),
                    List.of(new ServerReport.DeviceSpace(DEVICE, 1L << 30, 1L << 40)));

    private static final ServerReport BUSY =
            new ServerReport(
                    "1",
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(new ServerReport.VolumeUse("db", 1, 2, 3, 4, 5, 6, 7)),
                    0,
                    Set.of(),
                    ServerLoad.NONE);

    private static final Problem PROBLEM =
            new Problem(ProblemKind.UNREACHABLE.id(), "server-2", "nobody reaches server-2");

    private static final NewsRow NEWS =
            new NewsRow(
                    7,
                    1797613030854L,
                    NewsKind.OVERRIDDEN,
                    "db",
                    "server-1",
                    "/disk",
                    3,
                    "who: why");

    static List<Ask> asks() {
        return List.of(
                new Ask.Of(new Query.ListVolumes()),
                new Ask.Of(new Query.ShowVolume("db")),
                new Ask.Of(new Query.ReadVolume(VOLUME)),
                new Ask.Of(new Query.ListServers()),
                new Ask.Of(new Query.ListMirrors(SERVER)),
                new Ask.Of(new Query.ShowStatus()),
                new Ask.Of(new Query.Heartbeat(SERVER, -9, ServerReport.NONE)),
                new Ask.Decide(new Command.DeleteVolume("db", false)),
                new Ask.Locate(),
                new Ask.Of(new Query.ListNeglected(SERVER)),
                new Ask.Of(new Query.WantHandover("db", Optional.of(SERVER))),
                new Ask.Of(new Query.WantHandover("db", Optional.empty())),
                new Ask.Of(new Query.ListReplanned(SERVER)),
                new Ask.Of(new Query.ShowVersions()),
                new Ask.Of(new Query.ListVolumes(true, VolumeSelection.ALL)),
                new Ask.Of(new Query.ListServers(true)),
                new Ask.Of(new Query.Heartbeat(SERVER, -9, REPORT)),
                new Ask.Of(new Query.ListMirrors(SERVER, 5, -1, false)),
                new Ask.Of(
                        new Query.Heartbeat(
                                SERVER,
                                -9,
                                new ServerReport("0.2.0", List.of(), List.of()).withLevel(1))),
                new Ask.Of(new Query.WantReconnect("db", -77)),
                new Ask.Of(
                        new Query.Heartbeat(
                                SERVER,
                                -9,
                                new ServerReport(
                                        "1",
                                        List.of(),
                                        List.of(),
                                        List.of(-77L),
                                        List.of(),
                                        0,
                                        Set.of(),
                                        ServerLoad.NONE))),
                new Ask.Of(new Query.ListSnapshots("", Optional.empty(), 0)),
                new Ask.Of(new Query.ReadNews(-20, 100)),
                new Ask.Of(new Query.Heartbeat(SERVER, -9, BUSY)),
                new Ask.Of(new Query.AwaitSnapshots(SNAPSHOT, SnapshotGroup.Stage.HOLDING)),
                new Ask.Of(new Query.ListSchedules()),
                new Ask.Of(new Query.ShowStatus(true)),
                new Ask.Of(new Query.ListMirrors(SERVER, 5, 6, false)),
                new Ask.Of(
                        new Query.ListVolumes(
                                true,
                                new VolumeSelection(
                                        "d", Optional.of(VolumeState.DEGRADED), "da", 7))),
                new Ask.Of(new Query.CopyTables(new UUID(7, 8), 9)),
                new Ask.Of(new Query.ListSnapshots("monday", Optional.of(SNAPSHOT_ROW.key()), 100)),
                new Ask.Of(
                        new Query.Heartbeat(
                                SERVER, -9, ServerReport.NONE.withMasterKeys(Set.of(MASTER)))),
                new Ask.Of(new Query.ListInSyncMirrors(DEVICE, 301)),
                new Ask.Of(new Query.ListJobs(List.of(VOLUME))),
                new Ask.Of(new Query.RunnerHeartbeat(7, true)),
                new Ask.Of(new Query.ListMirrors(SERVER, 5, 6, true)),
                new Ask.Of(new Query.ShowMaintenance(SERVER)),
                new Ask.Of(new Query.ShowBalance(true)),
                new Ask.Of(new Query.ShowVolume("db", true)),
                new Ask.Of(new Query.ListVolumes(false, VolumeSelection.ALL, true)),
                new Ask.Of(new Query.ShowVolume("db", false, true)),
                new Ask.Of(new Query.ListTokens()),
                new Ask.Of(new Query.ListOperations(Optional.empty())),
                new Ask.Of(new Query.ListOperations(Optional.of(UUID_1), 320)),
                new Ask.Of(new Query.ListRewrites(Optional.of(VOLUME), Optional.of(UUID_1))),
                new Ask.Of(new Query.ListRewrites(Optional.empty(), Optional.empty())),
                new Ask.Of(new Query.ListHolds(Optional.of(VOLUME))),
                new Ask.Of(new Query.ListHolds(Optional.empty())),
                new Ask.Of(new Query.ListPublished("nqn.host")),
                new Ask.Of(new Query.ListOverrideCandidates(SERVER)),
                new Ask.Of(new Query.SelectNeededMirrors(List.of(UNLISTED))),
                new Ask.Of(
                        new Query.Heartbeat(
                                SERVER,
                                7,
                                ServerReport.NONE.withLoad(ServerLoad.NONE.withCheck(CHECK)))),
                new Ask.Of(
                        new Query.ReportSizes(
                                SERVER,
                                -7,
                                2,
                                List.of(
                                        MirrorSpace.unknown(MIRROR),
                                        new MirrorSpace(
                                                MIRROR,
                                                true,
                                                List.of(SNAPSHOT),
                                                List.of(new MirrorSpace.Span(0, 1, 4096)))),
                                List.of(DEVICE))),
                new Ask.Of(new Query.ShowUsage("ci-", "ssd", "4096.3", 20)),
                new Ask.Of(new Query.ShowVolumeUsage(List.of(VOLUME))),
                new Ask.Of(new Query.ShowConditions(List.of(VOLUME), 0)),
                new Ask.Of(new Query.CountOutages()),
                new Ask.Of(
                        new Query.Heartbeat(
                                SERVER,
                                1,
                                ServerReport.NONE.withLoad(
                                        ServerLoad.NONE.withDeviceChecks(
                                                new DeviceChecks(
                                                        List.of(DEVICE),
                                                        List.of(DEVICE),
                                                        List.of(new MirrorId(7))))))),
                new Ask.Of(new Query.ListDrills(List.of(310L))),
                new Ask.Of(new Query.NextDrill(7)),
                new Ask.Of(new Query.ListSelectors(true)),
                new Ask.Of(new Query.ListScheduleProblems("db")),
                new Ask.Of(
                        new Query.ReportPaths(
                                SERVER,
                                -7,
                                2,
                                List.of(
                                        new NvmeConnection(
                                                new HostSubsystem(
                                                        "nqn.host", VOLUME, Optional.empty()),
                                                true,
                                                true,
                                                true,
                                                false,
                                                false)),
                                List.of(
                                        new HostSubsystem(
                                                "nqn.host", VOLUME, Optional.of(SNAPSHOT))),
                                true)),
                new Ask.Of(new Query.ListHostPaths(VOLUME)),
                new Ask.Of(new Query.ShowServerPaths(SERVER)),
                new Ask.Of(new Query.ListUnusedLeases(SERVER)),
                new Ask.Of(new Query.ListProtectedStores("db")),
                new Ask.Of(new Query.ListCalendars(List.of(7L))),
                new Ask.Of(new Query.ListStores()),
                new Ask.Of(new Query.ReadStore("main")),
                new Ask.Of(new Query.FindSnapshots("d", 9, "db@8", 100)),
                new Ask.Of(new Query.ShowContents(List.of(VOLUME))),
                new Ask.Of(new Query.ShowCompression(List.of(VOLUME))),
                new Ask.Of(new Query.ListReplications("s", "sa", 10)),
                new Ask.Of(new Query.ListRemotes()),
                new Ask.Of(new Query.ShowDeletion()),
                new Ask.Of(new Query.ListDeletedVolumes("d", "db~3", 5)),
                new Ask.Of(new Query.ListAppliedSchedules(VOLUME)),
                new Ask.Of(new Query.ReadIdentity(VOLUME)),
                new Ask.Of(new Query.CompareSettings("shop")),
                new Ask.Of(new Query.ListMachines()),
                new Ask.Of(new Query.ListHostKeys("nqn.h", 5)),
                new Ask.Of(
                        new Query.Heartbeat(
                                new ServerId("server-1"),
                                1,
                                ServerReport.NONE.withLoad(
                                        ServerLoad.NONE.withHostKeys(new HostKeyStatus(3, 1))))),
                new Ask.Of(new Query.ReadSnapshot(new VolumeId(7), new SnapshotId(9))),
                new Ask.Of(new Query.ReadOlderNewsPage(7, 100)),
                new Ask.Of(new Query.ShowAvoided()),
                new Ask.Of(new Query.ListReceivers()),
                new Ask.Of(new Query.ReportClients(SERVER, 7, List.of(CLIENT))),
                new Ask.Of(new Query.ListClients(List.of(VOLUME))),
                new Ask.Of(
                        new Query.Heartbeat(
                                SERVER,
                                7,
                                ServerReport.NONE.withLoad(
                                        ServerLoad.NONE.withProbes(
                                                new ProbeReport(
                                                        List.of(
                                                                new ProbeReport.Link(
                                                                        SERVER, -8, 1, 2, 3, 4, 5,
                                                                        6)),
                                                        List.of(0, 900),
                                                        7,
                                                        8))))),
                new Ask.Of(new Query.ListSources(Optional.of(VOLUME))),
                new Ask.Of(new Query.ListSources(Optional.empty())),
                new Ask.Of(new Query.NodeHeartbeat("n1", List.of("10.0.0.1"))),
                new Ask.Of(new Query.ShowNode("n1", List.of("db"))),
                new Ask.Of(new Query.ReportProblems(7, List.of(new Problem("k", "s", "m")))),
                new Ask.Of(
                        new Query.AdmitClient(
                                new AttachedClient(VOLUME, SERVER, "nbd", "10.0.0.9", true), true)),
                new Ask.Of(new Query.ListFreezes()),
                new Ask.Of(new Query.ReadAudit(7, true, 9, new AuditFilter("a", "b", "c", "d"))),
                new Ask.Of(new Query.ListSecrets("a")),
                new Ask.Of(new Query.ShowEncryption()),
                new Ask.Of(new Query.ReadMasterKeys()),
                new Ask.Of(
                        new Query.ShowHistory(
                                HistoryPeriod.MONTH, Optional.of(SERVER), Optional.of(VOLUME))));
    }

    static List<Reply> replies() {
        return List.of(
                new Reply.Stale(),
                new Reply.Elsewhere(),
                new Reply.Unchanged(),
                new Reply.Answered(new Answer.Done()),
                new Reply.Answered(new Answer.Rejected(ErrorCode.HELD, "held")),
                new Reply.Answered(new Answer.Registered(CLUSTER)),
                new Reply.Answered(new Answer.Volume(VIEW)),
                new Reply.Answered(new Answer.LeaseGranted(9, VIEW)),
                new Reply.Answered(
                        new Answer.MembersChanged(
                                List.of(
                                        new Answer.MemberResult(true, 9, List.of(EXTENT_ROW)),
                                        new Answer.MemberResult(false, 0, List.of())))),
                new Reply.Answered(new Answer.Volumes(List.of(VOLUME_ROW))),
                new Reply.Answered(new Answer.Volumes(List.of())),
                new Reply.Answered(
                        new Answer.Servers(
                                List.of(SERVER_ROW),
                                List.of(DEVICE_ROW),
                                List.of(),
                                Map.of(),
                                List.of())),
                new Reply.Answered(
                        new Answer.Heard(
                                true,
                                Duration.ofMillis(2500),
                                List.of(),
                                0,
                                "",
                                List.of(),
                                List.of(),
                                Optional.empty())),
                new Reply.Answered(
                        new Answer.MirrorsOn(
                                List.of(MIRROR, OTHER),
                                KnownIds.below(304),
                                Map.of(),
                                KnownIds.NONE,
                                0,
                                0,
                                Map.of())),
                new Reply.Answered(
                        new Answer.Status(
                                CLUSTER,
                                List.of("m1@10.0.0.1:7101"),
                                "m1",
                                99,
                                1,
                                2,
                                3,
                                4,
                                0,
                                ClusterSettings.DEFAULT,
                                0,
                                List.of(),
                                List.of())),
                new Reply.Answered(HANDOVER),
                new Reply.Answered(
                        new Answer.Heard(
                                true,
                                Duration.ofMillis(2500),
                                List.of(HANDOVER),
                                0,
                                "",
                                List.of(),
                                List.of(),
                                Optional.empty())),
                new Reply.Answered(
                        new Answer.MembersChanged(
                                List.of(
                                        new Answer.MemberResult(
                                                true, 9, List.of(EXTENT_ROW.withLossesTold(1)))))),
                new Reply.Answered(
                        new Answer.MembersChanged(
                                List.of(
                                        new Answer.MemberResult(
                                                true,
                                                9,
                                                List.of(
                                                        EXTENT_ROW.withPlan(
                                                                List.of(MIRROR, OTHER),
                                                                List.of(OTHER),
                                                                7)))))),
                new Reply.Answered(
                        new Answer.Servers(
                                List.of(SERVER_ROW.withDraining(true)),
                                List.of(DEVICE_ROW),
                                List.of(new Usage(3, 1L << 40)),
                                Map.of(),
                                List.of())),
                new Reply.Answered(
                        new Answer.Heard(
                                true,
                                Duration.ofMillis(2500),
                                List.of(),
                                1L << 26,
                                "",
                                List.of(),
                                List.of(),
                                Optional.empty())),
                new Reply.Answered(
                        new Answer.Status(
                                CLUSTER,
                                List.of("m1@10.0.0.1:7101"),
                                "m1",
                                99,
                                1,
                                2,
                                3,
                                4,
                                5,
                                SETTINGS,
                                0,
                                List.of(),
                                List.of())),
                new Reply.Answered(
                        new Answer.MembersChanged(
                                List.of(
                                        new Answer.MemberResult(
                                                false,
                                                10,
                                                List.of(EXTENT_ROW.withOverride(OVERRIDE)))))),
                new Reply.Answered(
                        new Answer.Volumes(List.of(VOLUME_ROW.grown(1L << 41, List.of())))),
                new Reply.Answered(new Answer.Versions(2, 0, "")),
                new Reply.Answered(
                        new Answer.Volumes(
                                List.of(VOLUME_ROW), List.of(new VolumeHealth(2, 1)), "")),
                new Reply.Answered(
                        new Answer.Servers(
                                List.of(SERVER_ROW),
                                List.of(DEVICE_ROW),
                                List.of(),
                                Map.of(SERVER, REPORT),
                                List.of(PROBLEM))),
                new Reply.Answered(
                        new Answer.Heard(
                                true,
                                Duration.ofMillis(2500),
                                List.of(),
                                0,
                                "nobody reaches it",
                                List.of(),
                                List.of(),
                                Optional.empty())),
                new Reply.Answered(
                        new Answer.Status(
                                CLUSTER,
                                List.of("m1@10.0.0.1:7101"),
                                "m1",
                                99,
                                1,
                                2,
                                3,
                                4,
                                0,
                                ClusterSettings.DEFAULT,
                                1,
                                List.of(PROBLEM),
                                List.of())),
                new Reply.Answered(
                        new Answer.Volume(
                                new VolumeView(
                                        VOLUME_ROW,
                                        List.of(EXTENT_ROW),
                                        Map.of(MIRROR, LOCATION_ROW),
                                        Map.of(SERVER, SERVER_ROW),
                                        List.of(SNAPSHOT_ROW),
                                        List.of(),
                                        false))),
                new Reply.Answered(new Answer.Snapshots(List.of(SNAPSHOT_ROW))),
                new Reply.Answered(
                        new Answer.Heard(
                                true,
                                Duration.ofMillis(2500),
                                List.of(),
                                0,
                                "",
                                List.of(VOLUME),
                                List.of(),
                                Optional.empty())),
                new Reply.Answered(
                        new Answer.MirrorsOn(
                                List.of(MIRROR),
                                KnownIds.below(304),
                                Map.of(VOLUME, Set.of(SNAPSHOT)),
                                KnownIds.below(305),
                                6,
                                0,
                                Map.of())),
                new Reply.Answered(new Answer.Reconnect(VOLUME, -77, List.of(SERVER))),
                new Reply.Answered(
                        new Answer.Heard(
                                true,
                                Duration.ofMillis(2500),
                                List.of(),
                                0,
                                "",
                                List.of(),
                                List.of(new Answer.Reconnect(VOLUME, -77, List.of())),
                                Optional.empty())),
                new Reply.Answered(new Answer.News(List.of(NEWS), 8)),
                new Reply.Answered(
                        new Answer.Volume(
                                new VolumeView(
                                        VOLUME_ROW.withOrigin(Optional.of(ORIGIN)).asDeleted(),
                                        List.of(EXTENT_ROW),
                                        Map.of(MIRROR, LOCATION_ROW),
                                        Map.of(SERVER, SERVER_ROW),
                                        List.of(INHERITED_SNAPSHOT),
                                        List.of(),
                                        false))),
                new Reply.Answered(new Answer.Schedules(List.of(SCHEDULE_ROW))),
                new Reply.Answered(new Answer.Volumes(List.of(VOLUME_ROW), List.of(), "db")),
                new Reply.Answered(new Answer.TablePart(TABLE_ROWS, true)),
                new Reply.Answered(
                        new Answer.MirrorsOn(
                                List.of(MIRROR),
                                new KnownIds(304, List.of(SPARED)),
                                Map.of(VOLUME, Set.of(SNAPSHOT)),
                                new KnownIds(305, List.of(SPARED, SPARED)),
                                6,
                                0,
                                Map.of())),
                new Reply.Answered(new Answer.InSyncMirrors(List.of(MEMBER), 302)),
                new Reply.Answered(
                        new Answer.MembersChanged(
                                List.of(
                                        new Answer.MemberResult(
                                                true,
                                                9,
                                                List.of(
                                                        EXTENT_ROW
                                                                .withFlushed(FLUSHED)
                                                                .withRolledBack(
                                                                        EXTENT_ROW
                                                                                .inSync()
                                                                                .getFirst())))))),
                new Reply.Answered(
                        new Answer.Volume(
                                new VolumeView(
                                        VOLUME_ROW.withOrigin(Optional.of(ORIGIN)),
                                        List.of(EXTENT_ROW),
                                        Map.of(MIRROR, LOCATION_ROW),
                                        Map.of(SERVER, SERVER_ROW),
                                        List.of(),
                                        SNAPSHOT_ROW.cuts(),
                                        false))),
                new Reply.Answered(
                        new Answer.Jobs(List.of(JOB), List.of(RUNNER), List.of(BACKUP), AT)),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(
                                        new TableRow.Job(JOB),
                                        new TableRow.Runner(RUNNER),
                                        new TableRow.Backup(BACKUP)),
                                true)),
                new Reply.Answered(
                        new Answer.MirrorsOn(
                                List.of(),
                                KnownIds.NONE,
                                Map.of(),
                                KnownIds.NONE,
                                6,
                                0,
                                Map.of(VOLUME, Set.of(SNAPSHOT)))),
                new Reply.Answered(
                        new Answer.MembersChanged(
                                List.of(
                                        new Answer.MemberResult(
                                                true,
                                                9,
                                                List.of(
                                                        EXTENT_ROW.withLosses(
                                                                new LossHistory(
                                                                        2,
                                                                        List.of(
                                                                                new EpochStart(
                                                                                        3, 1),
                                                                                new EpochStart(
                                                                                        9, 70)),
                                                                        List.of()))))))),
                new Reply.Answered(
                        new Answer.MaintenanceStatus(
                                SERVER_ROW.withMaintenance(Optional.of(WINDOW)),
                                "risk",
                                List.of("a"),
                                List.of("b"),
                                List.of("c"))),
                new Reply.Answered(
                        new Answer.Volume(
                                new VolumeView(
                                        VOLUME_ROW
                                                .withOrigin(Optional.of(ORIGIN))
                                                .asFlattening()
                                                .asTrimmed(),
                                        List.of(EXTENT_ROW),
                                        Map.of(MIRROR, LOCATION_ROW),
                                        Map.of(SERVER, SERVER_ROW),
                                        List.of(),
                                        List.of(),
                                        true))),
                new Reply.Answered(
                        new Answer.Balance(
                                true,
                                "paused",
                                0.25,
                                List.of(
                                        new MoveView(
                                                "a",
                                                1,
                                                DEVICE,
                                                DEVICE,
                                                MirrorMove.Reason.ZONE,
                                                1L << 33,
                                                7)),
                                List.of(
                                        new MoveView(
                                                "b",
                                                0,
                                                DEVICE,
                                                DEVICE,
                                                MirrorMove.Reason.CLASS,
                                                8,
                                                0)),
                                List.of(PROBLEM))),
                new Reply.Answered(
                        new Answer.MembersChanged(
                                List.of(
                                        new Answer.MemberResult(
                                                true,
                                                9,
                                                List.of(
                                                        EXTENT_ROW.withMoveStarted(
                                                                new MirrorMove(
                                                                        MIRROR,
                                                                        new MirrorId(309),
                                                                        MirrorMove.Reason.FULL,
                                                                        1L << 33))))))),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(
                                        new TableRow.Cluster(
                                                ClusterRow.UNFORMED.withBalancerEnabled(false))),
                                true)),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(
                                        new TableRow.Cluster(
                                                ClusterRow.UNFORMED.withNextNvmeSlot(7)),
                                        new TableRow.Server(SERVER_ROW.withNvme(Optional.of(NVME))),
                                        new TableRow.Volume(VOLUME_ROW.withBlockBytes(4096)),
                                        new TableRow.Snapshot(
                                                SNAPSHOT_ROW.withPublications(HOSTS))),
                                true)),
                new Reply.Answered(
                        new Answer.Tokens(List.of(TOKEN), List.of(new Quota(512, 1)), AT)),
                new Reply.Answered(new Answer.Operations(List.of(OPERATION), true, AT)),
                new Reply.Answered(
                        new Answer.Volumes(
                                List.of(
                                        VOLUME_ROW
                                                .withLabels(LABELS)
                                                .withNames("new", List.of("db", "old"))))),
                new Reply.Answered(new Answer.Rewrites(List.of(REWRITE), true, 5)),
                new Reply.Answered(
                        new Answer.Holds(
                                List.of(
                                        new Hold(
                                                "db@s",
                                                Hold.Kind.PROCESS,
                                                UUID_1.toString(),
                                                "a backup",
                                                true)))),
                new Reply.Answered(
                        new Answer.TablePart(List.of(new TableRow.Rewrite(REWRITE)), true)),
                new Reply.Answered(
                        new Answer.Published(
                                List.of(
                                        new PublishedSubsystem(
                                                new PublicationNqn(
                                                        new SubsystemNqn(
                                                                CLUSTER, VOLUME, Optional.empty()),
                                                        3),
                                                List.of(
                                                        new NvmePort(
                                                                new HostPort("10.0.0.1", 4420), 7)),
                                                false)))),
                new Reply.Answered(new Answer.Mirrors(List.of(UNLISTED.mirror()))),
                new Reply.Answered(
                        new Answer.SpaceUsage(
                                List.of(
                                        new ClassUsage(
                                                "ssd",
                                                3,
                                                1,
                                                90,
                                                Optional.of(new ClassUsage.Bytes(10, 20)),
                                                List.of())),
                                List.of(
                                        new PrefixUsage(
                                                "ci-",
                                                2,
                                                0,
                                                5,
                                                60,
                                                100,
                                                Optional.of(new PrefixUsage.Bytes(10, 66, 2, 0)))),
                                List.of(VOLUME_USAGE),
                                "18.3")),
                new Reply.Answered(new Answer.VolumeUsages(List.of(VOLUME_USAGE))),
                new Reply.Answered(new Answer.Outages(3, 4)),
                new Reply.Answered(
                        new Answer.Conditions(
                                List.of(
                                        new VolumeCondition(
                                                VOLUME,
                                                3,
                                                2,
                                                0,
                                                List.of(
                                                        new VolumeFault(
                                                                VolumeFault.Kind.POWER_LOSS,
                                                                List.of(SERVER),
                                                                List.of(new MirrorId(7)),
                                                                "")),
                                                Optional.empty(),
                                                Optional.empty()),
                                        new VolumeCondition(
                                                VOLUME,
                                                2,
                                                1,
                                                1,
                                                List.of(
                                                        VolumeFault.of(
                                                                VolumeFault.Kind.PARENT_OVERRIDDEN,
                                                                List.of(),
                                                                "db@s")),
                                                Optional.of(
                                                        new FailureTolerance(
                                                                0,
                                                                0,
                                                                FailureTolerance.Limit.KEY,
                                                                List.of(SERVER),
                                                                1)),
                                                Optional.empty())))),
                new Reply.Answered(
                        new Answer.Drills(
                                List.of(DRILL, DrillRow.created(311, Optional.empty(), AT)),
                                List.of(JOB))),
                new Reply.Answered(new Answer.TablePart(List.of(new TableRow.Drill(DRILL)), true)),
                new Reply.Answered(
                        new Answer.Selectors(
                                List.of(new SelectorStatus(SELECTOR, 1, 2, 3, 4, 5)),
                                List.of(SELECTED),
                                true)),
                new Reply.Answered(
                        new Answer.ScheduleProblems(
                                List.of(ProblemKind.SELECTOR_BLOCKED.of("db", "why")))),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(
                                        new TableRow.Selector(SELECTOR),
                                        new TableRow.Selected(SELECTED)),
                                true)),
                new Reply.Answered(
                        new Answer.HostPathList(
                                List.of(
                                        new HostPaths(
                                                "db",
                                                "nqn.host",
                                                HostPaths.State.DEGRADED,
                                                List.of(
                                                        new PathCondition(
                                                                SERVER,
                                                                NVME.address(),
                                                                true,
                                                                PathCondition.State.LIVE,
                                                                true,
                                                                true,
                                                                false)))))),
                new Reply.Answered(
                        new Answer.ServerPaths(true, List.of("no path"), List.of(SERVER))),
                new Reply.Answered(new Answer.Stores(List.of("/store"))),
                new Reply.Answered(new Answer.Calendars(Map.of(7L, CALENDAR))),
                new Reply.Answered(new Answer.NamedStores(List.of(STORE), List.of(), 0)),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(
                                        new TableRow.Store(STORE),
                                        new TableRow.Calendar(7, CALENDAR)),
                                true)),
                new Reply.Answered(
                        new Answer.TablePart(List.of(new TableRow.ProtectedJob(77)), true)),
                new Reply.Answered(
                        new Answer.FoundSnapshots(
                                List.of(
                                        new FoundSnapshot(
                                                "db",
                                                new SnapshotRow(
                                                        new SnapshotId(9),
                                                        VOLUME,
                                                        "s",
                                                        512,
                                                        1,
                                                        List.of()),
                                                LABELS)),
                                "db@9")),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(new TableRow.LabelledSnapshot(SNAPSHOT_LABELS)), true)),
                new Reply.Answered(
                        new Answer.Contents(
                                List.of(new VolumeContent(VOLUME, "base@s", -1, Map.of())))),
                new Reply.Answered(new Answer.CompressedVolumes(3, List.of(VOLUME), List.of())),
                new Reply.Answered(
                        new Answer.Replications(
                                List.of(
                                        new ReplicationView(
                                                ReplicationSamples.GROUP,
                                                List.of(
                                                        new ReplicationView.Member(
                                                                "db", 4096, 1, 2, 3)),
                                                4,
                                                ReplicationView.Stage.READY,
                                                new GroupHealth(List.of(), "", false))),
                                "shop",
                                new ClusterId(ReplicationSamples.ID),
                                17)),
                new Reply.Answered(new Answer.Remotes(List.of(ReplicationSamples.REMOTE))),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(
                                        new TableRow.Remote(ReplicationSamples.REMOTE),
                                        new TableRow.Replication(ReplicationSamples.GROUP)),
                                true)),
                new Reply.Answered(new Answer.Deletion(DELETION)),
                new Reply.Answered(
                        new Answer.TablePart(List.of(new TableRow.Deletion(DELETION)), true)),
                new Reply.Answered(
                        new Answer.DeletedVolumes(
                                List.of(new RecoverableVolume(VOLUME_ROW, AT, AT + 1)), "db~300")),
                new Reply.Answered(
                        new Answer.Contents(
                                List.of(new VolumeContent(VOLUME, "", 1, STORED.settings())))),
                new Reply.Answered(new Answer.CompressedVolumes(3, List.of(), List.of(STORED))),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(
                                        new TableRow.Deleted(DELETED),
                                        new TableRow.Settings(STORED)),
                                true)),
                new Reply.Answered(
                        new Answer.AppliedSchedules(
                                List.of(new AppliedSchedule(SELECTED_BACKUPS, true, true, true)))),
                new Reply.Answered(
                        new Answer.Identity(Optional.of(ReplicationSamples.IDENTITY.identity()))),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(new TableRow.Identity(ReplicationSamples.IDENTITY)), true)),
                new Reply.Answered(
                        new Answer.ComparedSettings(
                                ReplicationSamples.SETTINGS, List.of(4L), GroupSettings.UNKNOWN)),
                new Reply.Answered(
                        new Answer.Replications(
                                List.of(
                                        new ReplicationView(
                                                ReplicationSamples.GROUP,
                                                List.of(
                                                        new ReplicationView.Member(
                                                                "db", 4096, 1, 2, 3)),
                                                4,
                                                ReplicationView.Stage.READY,
                                                new GroupHealth(
                                                        List.of(new LostRange(VOLUME, 8192, 4096)),
                                                        "down",
                                                        true))),
                                "shop",
                                new ClusterId(ReplicationSamples.ID),
                                17)),
                new Reply.Answered(
                        new Answer.Machines(
                                Optional.of(MachineSamples.LIST),
                                List.of(MachineSamples.TOKEN),
                                78)),
                new Reply.Answered(
                        new Answer.HostKeyList(List.of(HOST_KEY), Optional.of("nqn.i"), 3)),
                new Reply.Answered(
                        new Answer.TablePart(List.of(new TableRow.HostKey(HOST_KEY)), true)),
                new Reply.Answered(new Answer.Receivers(List.of(RECEIVER))),
                new Reply.Answered(
                        new Answer.TablePart(List.of(new TableRow.Receiver(RECEIVER)), true)),
                new Reply.Answered(new Answer.Clients(List.of(CLIENT), true)),
                new Reply.Answered(
                        new Answer.Avoidance(new Avoided(Set.of(SERVER), Set.of(DEVICE)))),
                new Reply.Answered(new Answer.Avoidance(Avoided.NONE)),
                new Reply.Answered(
                        new Answer.Sources(
                                List.of(
                                        new SourceStatus(
                                                SOURCE,
                                                SourceStatus.State.FAILING,
                                                "db",
                                                1 << 20,
                                                "r1",
                                                Optional.of(new HostPort("s1", 10809)),
                                                4)))),
                new Reply.Answered(
                        new Answer.TablePart(List.of(new TableRow.Source(SOURCE)), true)),
                new Reply.Answered(new Answer.NodeState(20_000, List.of("10.0.0.1"))),
                new Reply.Answered(new Answer.NamedStores(List.of(), List.of(VERIFICATION), 9)),
                new Reply.Answered(
                        new Answer.TablePart(
                                List.of(new TableRow.Verification(VERIFICATION)), true)),
                new Reply.Answered(
                        new Answer.Freezes(
                                List.of(
                                        new Freeze(
                                                new UUID(3, 4),
                                                "db:1",
                                                VOLUME,
                                                SNAPSHOT,
                                                new SnapshotId(2))))),
                new Reply.Answered(
                        new Answer.Snapshots(
                                List.of(
                                        new SnapshotRow(
                                                        SNAPSHOT,
                                                        VOLUME,
                                                        "monday",
                                                        512,
                                                        AT,
                                                        List.of(CUT))
                                                .withConsistency(Consistency.APPLICATION)))),
                new Reply.Answered(new Answer.AuditRows(List.of(AUDIT), 8, true)),
                new Reply.Answered(
                        new Answer.Secrets(
                                List.of(MachineSamples.SEALED),
                                List.of(MachineSamples.TIME),
                                Optional.of("a"))),
                new Reply.Answered(new Answer.Encryption(ENCRYPTION)),
                new Reply.Answered(
                        new Answer.TablePart(List.of(new TableRow.Encryption(ENCRYPTION)), true)),
                new Reply.Answered(
                        new Answer.History(
                                List.of(new Answer.History.Point(5, 300, HistorySamples.LOAD)),
                                7,
                                Optional.of(9L))));
    }

    /** Puts one row into every table. */
    public static void fill(Tables tables) {
        SnapshotKey snapshot = new SnapshotKey(VOLUME, SNAPSHOT);
        TokenKey key = new TokenKey(7, UUID_1);
        tables.put(Schema.VOLUMES, VOLUME, VOLUME_ROW);
        tables.put(Schema.NAMES, "db", VOLUME);
        tables.put(Schema.REQUESTS, UUID_1, VOLUME);
        tables.put(Schema.EXTENTS, EXTENT, EXTENT_ROW);
        tables.put(Schema.LOCATIONS, MIRROR, LOCATION_ROW);
        tables.put(Schema.SERVERS, SERVER, SERVER_ROW);
        tables.put(Schema.DEVICES, DEVICE, DEVICE_ROW);
        tables.put(Schema.USAGE, DEVICE, new Usage(2, 1L << 33));
        tables.put(
                Schema.PLACED,
                new DeviceMirror(DEVICE, MIRROR),
                new VolumeExtent(VOLUME, EXTENT, 3));
        tables.table(Schema.HELD).put(new ServerVolume(SERVER, VOLUME), 9L);
        tables.table(Schema.PUBLISHED)
                .put(new HostSubsystem("nqn.host", VOLUME, Optional.empty()), 4L);
        tables.table(Schema.PUBLISHED)
                .put(new HostSubsystem("nqn.host", VOLUME, Optional.of(SNAPSHOT)), 5L);
        tables.put(Schema.UNSETTLED, EXTENT, VOLUME);
        tables.table(Schema.CLONES)
                .put(new SnapshotClone(snapshot, new VolumeId(77)), new VolumeId(77));
        tables.put(Schema.SNAPSHOTS, snapshot, SNAPSHOT_ROW);
        tables.table(Schema.PLANNED).put(SNAPSHOT, VOLUME);
        tables.table(Schema.ENDED).put(5L, new EndedSnapshot(16_389, snapshot));
        tables.put(Schema.SCHEDULES, SCHEDULE_ROW.id(), SCHEDULE_ROW);
        tables.put(Schema.JOBS, JOB.id(), JOB);
        tables.table(Schema.SELECTORS).put(SELECTOR.id(), SELECTOR);
        tables.table(Schema.SELECTED).put(VOLUME, SELECTED);
        tables.table(Schema.STORES).put(STORE.name(), STORE);
        tables.put(Schema.SECRET_TIMES, MachineSamples.TIME.name(), MachineSamples.TIME);
        tables.put(Schema.HISTORY, 0L, HistorySamples.ROW);
        tables.table(Schema.VERIFICATIONS).put(VERIFICATION.location(), VERIFICATION);
        tables.table(Schema.RECEIVERS).put(RECEIVER.name(), RECEIVER);
        tables.table(Schema.SOURCES).put(VOLUME, SOURCE);
        tables.table(Schema.CALENDARS).put(7L, CALENDAR);
        tables.table(Schema.PROTECTED_JOBS).put(77L, 77L);
        tables.table(Schema.DELETED_VOLUMES).put(DELETED.key(), DELETED);
        tables.table(Schema.VOLUME_SETTINGS).put(VOLUME, STORED);
        tables.table(Schema.DELETION_SETTINGS).put(DeletionSettings.KEY, DELETION);
        tables.table(Schema.ENCRYPTION).put(EncryptionRow.KEY, ENCRYPTION);
        tables.table(Schema.REMOTES).put("dr", ReplicationSamples.REMOTE);
        tables.table(Schema.REPLICATIONS).put("shop", ReplicationSamples.GROUP);
        tables.table(Schema.REPLICATED).put(VOLUME, new ReplicatedVolume("shop", 1, 2, 3));
        tables.table(Schema.IDENTITIES).put(VOLUME, ReplicationSamples.IDENTITY);
        tables.table(Schema.IDENTITY_HOLDERS).put(ReplicationSamples.ID, VOLUME);
        tables.table(Schema.PEER_SETTINGS).put("shop", ReplicationSamples.SETTINGS);
        tables.table(Schema.REPLICA_SPACE)
                .put(ReplicationSamples.SPACE.extent(), ReplicationSamples.SPACE);
        tables.table(Schema.COMPRESSION_CHANGES).put("count", 3L);
        tables.table(Schema.IDLE_EXTENTS).put(EXTENT, 41L);
        tables.table(Schema.IDLE_REPORTERS).put(HOLDER.server(), HOLDER.nonce());
        tables.table(Schema.SNAPSHOT_LABELS).put(SNAPSHOT_LABELS.snapshot(), SNAPSHOT_LABELS);
        tables.table(Schema.OLDER_NEWS)
                .put(0L, new NewsRow(1, 2, NewsKind.SERVER_GONE, "", "a", "", 0, ""));
        tables.table(Schema.OLDER_NEWS_SLOT).put("next", 1L);
        tables.table(Schema.SELECTOR_QUEUE).put(VOLUME, 2L);
        tables.table(Schema.SELECTOR_PROGRESS).put("scan", 301L);
        tables.table(Schema.VOLUME_SCHEDULES).put(new VolumeSchedule(VOLUME, 322), 322L);
        tables.table(Schema.SCHEDULE_COUNTS).put("jobs", 3L);
        tables.put(Schema.RUNNERS, RUNNER.id(), RUNNER);
        tables.table(Schema.DRILLS).put(DRILL.job(), DRILL);
        tables.table(Schema.RUNNING_DRILLS).put(DRILL_RUN.runner(), DRILL.job());
        tables.put(Schema.BACKUPS, VOLUME, BACKUP);
        tables.table(Schema.FORMER_NAMES).put("old", VOLUME);
        tables.table(Schema.MISSING_DATA).put(VOLUME, VOLUME);
        tables.table(Schema.KEY_USE).put("2026:0123456789abcdef", 3L);
        tables.put(Schema.TOKENS, TOKEN.id(), TOKEN);
        tables.table(Schema.PREFIX_USAGE).put("team-", QUOTA);
        tables.table(Schema.RECEIPTS)
                .put(
                        key,
                        new Receipt(
                                -5,
                                AT,
                                new RequestResult(RequestResult.Kind.SNAPSHOTS, List.of(304L))));
        tables.table(Schema.RECEIPT_ORDER).put(new ReceiptNumber(7, 8), UUID_1);
        tables.table(Schema.RECEIPT_RANGES).put(7L, new ReceiptRange(8, 9));
        tables.table(Schema.OPERATIONS)
                .put(key, new StoredOperation(OPERATION, new UUID(5, 6), 300));
        tables.table(Schema.OPERATION_OWNERS).put(UUID_1, 7L);
        tables.put(Schema.NEWS, NEWS.number(), NEWS);
        tables.table(Schema.REWRITES).put(VOLUME, REWRITE);
        tables.table(Schema.HOST_KEYS).put(HOST_KEY.host(), HOST_KEY);
        tables.table(Schema.HOST_KEY_CHANGES).put("count", 3L);
        tables.table(Schema.HOLDS).put(HOLD.id(), HOLD);
        tables.table(Schema.MACHINES).put("list", MachineSamples.LIST);
        tables.table(Schema.JOIN_TOKENS).put(MachineSamples.TOKEN.hash(), MachineSamples.TOKEN);
        tables.table(Schema.REWRITE_CHANGES).put(VOLUME, 2L);
        tables.table(Schema.CERTIFICATES).put(CERTIFICATES.daemon().key(), CERTIFICATES);
        tables.table(Schema.AUDIT).put(7L, AUDIT);
        tables.table(Schema.AUDIT_COUNTERS).put("last", 7L);
        tables.putNewsRange(new NewsRange(1, 2, 3));
        tables.putTally(new Tally(4, 5, 6));
        tables.putCluster(ClusterRow.UNFORMED);
    }
}
