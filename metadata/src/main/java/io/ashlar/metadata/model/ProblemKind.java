package io.ashlar.metadata.model;

import io.ashlar.metadata.model.Remedy.Action;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kinds of {@link Problem}, which the manual describes under "Problem kinds". A new kind needs
 * a constant here, the code in {@code catalog.health} that finds it, and an alert rule. The
 * commands, the API, the console and the metrics then show it.
 */
public enum ProblemKind {
    DEGRADED(
            "degraded",
            Severity.DEGRADED,
            Subject.VOLUME,
            "AshlarVolumeDegraded",
            "operate/recovery.md#a-volume-is-degraded"),
    UNAVAILABLE(
            "unavailable",
            Severity.STOPPED,
            Subject.VOLUME,
            "AshlarVolumeUnavailable",
            "operate/health.md#causes"),
    DEVICE_FULL(
            "device-full",
            Severity.AT_RISK,
            Subject.DEVICE,
            "AshlarDeviceFull",
            "operate/recovery.md#writes-fail-with-enospc"),
    DEVICE_HUNG(
            "device-hung",
            Severity.AT_RISK,
            Subject.SERVER,
            "AshlarDeviceHangs",
            "operate/operate.md#problem-kinds"),
    PARENT_OVERRIDDEN(
            "parent-overridden",
            Severity.UNKNOWN,
            Subject.VOLUME,
            "AshlarParentOverridden",
            "operate/health.md#causes"),
    KEY_MISSING(
            "key-missing",
            Severity.AT_RISK,
            Subject.SERVER,
            "AshlarKeyMissing",
            "operate/health.md#causes"),
    PEER_DOWN(
            "peer-down",
            Severity.DEGRADED,
            Subject.PEER,
            "AshlarMetadataPeerDown",
            "operate/operate.md#problem-kinds"),
    WRITES_WAIT(
            "writes-wait",
            Severity.STOPPED,
            Subject.VOLUME,
            "AshlarWritesWait",
            "operate/recovery.md#writes-wait"),
    UNREACHABLE(
            "unreachable",
            Severity.DEGRADED,
            Subject.SERVER,
            "AshlarPeerUnreachable",
            "operate/recovery.md#a-server-is-unreachable"),
    SLOW_DEVICE(
            "slow-device",
            Severity.DEGRADED,
            Subject.SERVER,
            "AshlarDeviceSlow",
            "operate/recovery.md#a-device-is-slow"),
    FAULTY_LINK(
            "faulty-link",
            Severity.DEGRADED,
            Subject.SERVER,
            "AshlarServerImpaired",
            "operate/recovery.md#a-server-is-impaired"),
    CPU_STARVED(
            "cpu-starved",
            Severity.DEGRADED,
            Subject.SERVER,
            "AshlarServerImpaired",
            "operate/recovery.md#a-server-is-impaired"),
    PATH_MTU(
            "path-mtu",
            Severity.DEGRADED,
            Subject.NONE,
            "AshlarServerImpaired",
            "operate/recovery.md#a-server-is-impaired"),
    SLOW_PEER(
            "slow-peer",
            Severity.DEGRADED,
            Subject.PEER,
            "AshlarServerImpaired",
            "operate/recovery.md#a-server-is-impaired"),
    UNREADABLE(
            "block-unreadable",
            Severity.AT_RISK,
            Subject.VOLUME,
            "AshlarCopyBlocked",
            "operate/recovery.md#a-block-is-unreadable"),
    WAITS_FOR_SPACE(
            "waits-for-space",
            Severity.NOTICE,
            Subject.VOLUME,
            "AshlarCopyBlocked",
            "operate/placement.md#space-for-background-work"),
    COPY_STALLED(
            "copy-stalled",
            Severity.DEGRADED,
            Subject.VOLUME,
            "AshlarCopyStalled",
            "operate/operate.md#limits-on-time-without-progress"),
    REWRITE_INTERRUPTED(
            "rewrite-interrupted",
            Severity.STOPPED,
            Subject.VOLUME,
            "AshlarRewriteInterrupted",
            "protect/rewrites.md"),
    DATA_MISSING(
            "data-missing",
            Severity.AT_RISK,
            Subject.VOLUME,
            "AshlarDataMissing",
            "protect/backup.md#skipped-blocks"),
    SCHEDULE(
            "schedule",
            Severity.NOTICE,
            Subject.VOLUME,
            "AshlarSnapshotScheduleFailing",
            "protect/snapshots.md#take-snapshots-on-a-schedule"),
    BACKUP(
            "backup",
            Severity.NOTICE,
            Subject.VOLUME,
            "AshlarBackupFailing",
            "protect/backup-schedules.md#watch-them"),
    DRILL(
            "drill",
            Severity.NOTICE,
            Subject.VOLUME,
            "AshlarRestoreDrillFailing",
            "protect/restore-drills.md#when-a-drill-fails"),
    SELECTOR_FAILING(
            "selector-failing",
            Severity.NOTICE,
            Subject.SELECTOR,
            "AshlarSelectorFailing",
            "protect/selectors.md#problems"),
    SELECTOR_BLOCKED(
            "selector-blocked",
            Severity.NOTICE,
            Subject.SELECTOR,
            "AshlarSelectorBlocked",
            "protect/selectors.md#problems"),
    NO_RUNNER(
            "no-runner",
            Severity.NOTICE,
            Subject.NONE,
            "AshlarNoRunner",
            "protect/backup-schedules.md#start-a-runner"),
    DEVICE_STUCK(
            "device-drain-stuck",
            Severity.NOTICE,
            Subject.DEVICE,
            "AshlarDrainStuck",
            "operate/placement.md#drain-a-device"),
    PEERS(
            "metadata-peers",
            Severity.NOTICE,
            Subject.PEER,
            "AshlarMetadataPeerDown",
            "operate/operate.md#change-the-metadata-peers"),
    STUCK(
            "drain-stuck",
            Severity.NOTICE,
            Subject.SERVER,
            "AshlarDrainStuck",
            "operate/operate.md#drain-a-server"),
    MAINTENANCE("maintenance", Severity.NOTICE, Subject.SERVER, "", "operate/maintenance.md"),
    MAINTENANCE_EXPIRED(
            "maintenance-expired",
            Severity.NOTICE,
            Subject.SERVER,
            "AshlarMaintenanceExpired",
            "operate/maintenance.md#expiry"),
    CERTIFICATE_EXPIRING(
            "certificate-expiring",
            Severity.ADVANCE_WARNING,
            Subject.CERTIFICATE,
            "AshlarCertificateExpiring",
            "reference/warnings.md#certificates"),
    CERTIFICATE_EXPIRED(
            "certificate-expired",
            Severity.AT_RISK,
            Subject.CERTIFICATE,
            "AshlarCertificateExpired",
            "operate/operate.md#problem-kinds"),
    TOKEN_EXPIRING(
            "token-expiring",
            Severity.ADVANCE_WARNING,
            Subject.TOKEN,
            "AshlarTokenExpiring",
            "reference/warnings.md#tokens"),
    NO_SPARE_CAPACITY(
            "no-spare-capacity",
            Severity.ADVANCE_WARNING,
            Subject.SERVER,
            "AshlarNoSpareCapacity",
            "reference/warnings.md#spare-capacity"),
    NOT_REDUNDANT(
            "not-redundant",
            Severity.ADVANCE_WARNING,
            Subject.NONE,
            "AshlarNotRedundant",
            "operate/machines.md#the-metadata-group"),
    TABLES_REBUILT(
            "tables-rebuilt",
            Severity.NOTICE,
            Subject.NONE,
            "AshlarTablesRebuilt",
            "operate/recovery.md#tables-from-devices"),
    DEVICE_FILLING(
            "device-filling",
            Severity.ADVANCE_WARNING,
            Subject.DEVICE,
            "AshlarDeviceFilling",
            "reference/warnings.md#a-device-fills"),
    HOST_PATHS(
            "host-paths",
            Severity.DEGRADED,
            Subject.HOST,
            "AshlarHostLacksPaths",
            "use/nvme.md#watch-the-paths"),
    HOST_UNAUTHENTICATED(
            "host-unauthenticated",
            Severity.AT_RISK,
            Subject.HOST,
            "AshlarHostUnauthenticated",
            "install/nvme-security.md#add-a-secret-to-a-connected-host"),
    HOST_KEYS_UNREADABLE(
            "host-keys-unreadable",
            Severity.DEGRADED,
            Subject.SERVER,
            "AshlarHostKeysUnreadable",
            "use/nvme-keys.md#the-sealing-key"),
    LAST_PATH(
            "last-path",
            Severity.AT_RISK,
            Subject.SERVER,
            "AshlarLastPathDraining",
            "use/nvme.md#the-last-path"),
    NODE_LOST(
            "node-lost",
            Severity.STOPPED,
            Subject.NODE,
            "AshlarNodeLost",
            "operate/kubernetes-failover.md#pods-that-stay"),
    SHARE_DOWN(
            "share-down",
            Severity.STOPPED,
            Subject.VOLUME,
            "AshlarShareDown",
            "use/kubernetes-shares.md#when-the-server-stops"),
    RECEIVER_FAILING(
            "receiver-failing",
            Severity.NOTICE,
            Subject.RECEIVER,
            "AshlarReceiverFailing",
            "operate/notifications.md#when-a-receiver-fails"),
    REPLICATION_LAG(
            "replication-lag",
            Severity.DEGRADED,
            Subject.GROUP,
            "AshlarReplicationLate",
            "protect/replication.md#watch-the-lag"),
    SPLIT_BRAIN(
            "replication-split-brain",
            Severity.AT_RISK,
            Subject.GROUP,
            "AshlarSplitBrain",
            "protect/replication.md#fail-back"),
    REMOTE(
            "replication-remote",
            Severity.NOTICE,
            Subject.REMOTE,
            "AshlarRemoteFailing",
            "protect/replication.md#connect-two-clusters"),
    NO_PRIMARY(
            "replication-no-primary",
            Severity.STOPPED,
            Subject.GROUP,
            "AshlarReplicationNeedsAttention",
            "protect/replication.md#move-as-planned"),
    REPLICA_DAMAGED(
            "replication-damaged",
            Severity.AT_RISK,
            Subject.GROUP,
            "AshlarReplicationNeedsAttention",
            "protect/replication.md#when-a-site-loses-data"),
    POINT_KEPT(
            "replication-point-kept",
            Severity.NOTICE,
            Subject.SNAPSHOT,
            "AshlarReplicationNeedsAttention",
            "protect/replication.md#when-a-site-loses-data");

    /** How urgent a problem is. The diagnosis of a volume or device may refine it. */
    public enum Severity {
        STOPPED,
        UNKNOWN,
        AT_RISK,
        DEGRADED,
        NOTICE,
        /** A notice of a later outage. The cluster still counts as healthy. */
        ADVANCE_WARNING
    }

    /** What {@link Problem#subject} names. */
    public enum Subject {
        NONE,
        VOLUME,
        SNAPSHOT,
        SERVER,
        /** As {@code server:path}. */
        DEVICE,
        PEER,
        /** By its labels. */
        SELECTOR,
        /** By its daemon, or by its file if it is a CA certificate. */
        CERTIFICATE,
        TOKEN,
        /** An NVMe host, by its NQN. */
        HOST,
        /** A Kubernetes node. */
        NODE,
        /** A replication group. */
        GROUP,
        /** A receiver of notifications. */
        RECEIVER,
        REMOTE
    }

    /** The most problems that the status lists of a kind that can have thousands. */
    public static final int MAX_LISTED = 10;

    private final String id;
    private final Severity severity;
    private final Subject subject;
    private final String alert;
    private final String manual;

    ProblemKind(String id, Severity severity, Subject subject, String alert, String manual) {
        this.id = id;
        this.severity = severity;
        this.subject = subject;
        this.alert = alert;
        this.manual = manual;
    }

    /** Empty for a kind that only a later version knows. Callers must still show its problems. */
    public static Optional<ProblemKind> withId(String id) {
        return Stream.of(values()).filter(kind -> kind.id.equals(id)).findFirst();
    }

    /** Returns the severity for an id. An unknown kind is a notice. */
    public static Severity severityOf(String id) {
        return withId(id).map(kind -> kind.severity).orElse(Severity.NOTICE);
    }

    /** Creates a problem. Its message states the cause and the remedy. */
    public Problem of(String name, String message) {
        return new Problem(id, name, message);
    }

    /**
     * The action that the console offers with the message. Any other command in a message may be
     * part of a quoted error, label or path. The message must have no such text after this remedy.
     */
    public Optional<Action> remedy() {
        return switch (this) {
            case MAINTENANCE, MAINTENANCE_EXPIRED -> Optional.of(Action.EXIT_MAINTENANCE);
            case NO_SPARE_CAPACITY, DEVICE_FILLING -> Optional.of(Action.SHOW_SPACE);
            case STUCK -> Optional.of(Action.UNDRAIN_SERVER);
            case DEVICE_STUCK -> Optional.of(Action.UNDRAIN_DEVICE);
            case COPY_STALLED -> Optional.of(Action.DRAIN_SERVER);
            case PARENT_OVERRIDDEN -> Optional.of(Action.FLATTEN);
            case SPLIT_BRAIN -> Optional.of(Action.REJOIN);
            default -> Optional.empty();
        };
    }

    /** The stable name in JSON and in metrics. */
    public String id() {
        return id;
    }

    public Subject subject() {
        return subject;
    }

    /** The name of its Prometheus alert; empty if it has none. */
    public String alert() {
        return alert;
    }

    /** The section that describes it, relative to the root of the manual. */
    public String manual() {
        return manual;
    }
}
