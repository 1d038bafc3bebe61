package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;
import java.util.Set;

/**
 * A condition that needs an operator's attention.
 *
 * @param kind a stable identifier for scripts, such as {@link #DEGRADED}; later versions may add
 *     kinds
 * @param subject the name of the server or volume concerned
 * @param message one line that describes the problem and its remedy
 */
public record Problem(String kind, String subject, String message) {

    /** A volume has fewer reachable in-sync mirrors than its policy requires. */
    public static final String DEGRADED = "degraded";

    /** A volume cannot be served: it has no usable mirror, or its parent or key is missing. */
    @Internal public static final String UNAVAILABLE = "unavailable";

    /** Writes to a device fail for lack of space. The subject is {@code server:path}. */
    @Internal public static final String DEVICE_FULL = "device-full";

    /** A device of the server has stopped completing requests. */
    @Internal public static final String DEVICE_HUNG = "device-hung";

    /** A clone reads from a snapshot that an override may have lost. */
    @Internal public static final String PARENT_OVERRIDDEN = "parent-overridden";

    /** A server lacks a master key that volumes use. */
    @Internal public static final String KEY_MISSING = "key-missing";

    /** A metadata peer does not answer the leader. The subject is its id. */
    @Internal public static final String PEER_DOWN = "peer-down";

    /** Writes to a volume wait, because it has fewer copies than its policy's minimum. */
    public static final String WRITES_WAIT = "writes-wait";

    /** A server is alive, but other servers cannot reach it, or it cannot reach them. */
    public static final String UNREACHABLE = "unreachable";

    /** A device of the server is much slower than the others of its class. */
    public static final String SLOW_DEVICE = "slow-device";

    /** No reachable mirror can read a block of the volume, of its snapshots or of its parent. */
    public static final String UNREADABLE = "block-unreadable";

    /** A repair, resync or flatten of the volume waits until a device has enough free space. */
    public static final String WAITS_FOR_SPACE = "waits-for-space";

    /** A repair, resync, move or flatten of the volume makes no progress. */
    @Internal public static final String COPY_STALLED = "copy-stalled";

    /** A revert, restore or import was interrupted, and its volume cannot be used. */
    public static final String REWRITE_INTERRUPTED = "rewrite-interrupted";

    /** A scheduled snapshot of a volume was not taken. */
    public static final String SCHEDULE = "schedule";

    /** The scheduled backup of a volume has failed, or is overdue. */
    public static final String BACKUP = "backup";

    /** The restore drill of a volume's backup schedule has failed, or is overdue. */
    @Internal public static final String DRILL = "drill";

    /** The schedules that a selector gave to several volumes fail. The subject is its labels. */
    @Internal public static final String SELECTOR_FAILING = "selector-failing";

    /** Volumes match a selector, and cannot get its schedule. The subject is its labels. */
    @Internal public static final String SELECTOR_BLOCKED = "selector-blocked";

    /** Backups are scheduled, and no runner is alive. */
    public static final String NO_RUNNER = "no-runner";

    /**
     * No other device can take the mirrors of a draining device. The subject is {@code
     * server:path}.
     */
    public static final String DEVICE_STUCK = "device-drain-stuck";

    /** The metadata group tolerates fewer failures than its number of peers should allow. */
    public static final String PEERS = "metadata-peers";

    /** No other server can take the mirrors of a draining server. */
    public static final String STUCK = "drain-stuck";

    /** A server is in maintenance mode. */
    public static final String MAINTENANCE = "maintenance";

    /** A server's maintenance mode expired before the operator ended it. */
    public static final String MAINTENANCE_EXPIRED = "maintenance-expired";

    /** A certificate that a daemon uses expires within 30 days. */
    @Internal public static final String CERTIFICATE_EXPIRING = "certificate-expiring";

    /**
     * A certificate that a daemon uses has expired. For a server's own, the subject is its name.
     */
    @Internal public static final String CERTIFICATE_EXPIRED = "certificate-expired";

    /** An API token expires soon, or has just expired. The subject is its name. */
    @Internal public static final String TOKEN_EXPIRING = "token-expiring";

    /** If the server failed, the others would lack the space to rebuild its mirrors. */
    @Internal public static final String NO_SPARE_CAPACITY = "no-spare-capacity";

    /** At its recent rate, a device is full within a week. The subject is {@code server:path}. */
    @Internal public static final String DEVICE_FILLING = "device-filling";

    /** An NVMe host lacks paths to live servers. The subject is its NQN. */
    @Internal public static final String HOST_PATHS = "host-paths";

    /** An NVMe host has a secret, but is connected without it. The subject is its NQN. */
    @Internal public static final String HOST_UNAUTHENTICATED = "host-unauthenticated";

    /** A draining server has the last path of an NVMe host. */
    @Internal public static final String LAST_PATH = "last-path";

    /** A replication group is late, or its transfer fails. The subject is its name. */
    @Internal public static final String REPLICATION_LAG = "replication-lag";

    /** Both clusters of a replication group have been primary. The subject is its name. */
    @Internal public static final String SPLIT_BRAIN = "replication-split-brain";

    /** This cluster cannot pull from a remote. The subject is the remote's name. */
    @Internal public static final String REMOTE = "replication-remote";

    /** Neither cluster of a replication group admits clients. The subject is its name. */
    @Internal public static final String NO_PRIMARY = "replication-no-primary";

    /** A replica has lost blocks. The subject is the name of its group. */
    @Internal public static final String REPLICA_DAMAGED = "replication-damaged";

    /**
     * A replica keeps a point, because its primary has lost data. The subject is its first
     * snapshot.
     */
    @Internal public static final String POINT_KEPT = "replication-point-kept";

    /** Whether this kind warns of a later outage, while nothing is wrong yet. */
    @Internal
    public static boolean isAdvanceWarning(String kind) {
        return Set.of(CERTIFICATE_EXPIRING, TOKEN_EXPIRING, NO_SPARE_CAPACITY, DEVICE_FILLING)
                .contains(kind);
    }
}
