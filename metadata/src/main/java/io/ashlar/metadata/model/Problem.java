package io.ashlar.metadata.model;

/**
 * A condition that needs an operator's attention. The constants name only some of the kinds.
 *
 * @param kind a stable identifier for scripts, such as {@link #DEGRADED}; later versions may add
 *     kinds
 * @param subject the name of the server or volume concerned
 * @param message one line that describes the problem and its remedy
 */
public record Problem(String kind, String subject, String message) {

    /** A volume has fewer reachable in-sync mirrors than its policy requires. */
    public static final String DEGRADED = "degraded";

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

    /** A revert, restore or import was interrupted, and its volume cannot be used. */
    public static final String REWRITE_INTERRUPTED = "rewrite-interrupted";

    /** A scheduled snapshot of a volume was not taken. */
    public static final String SCHEDULE = "schedule";

    /** The scheduled backup of a volume has failed, or is overdue. */
    public static final String BACKUP = "backup";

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

    /** Whether it is of this kind. */
    public boolean is(ProblemKind wanted) {
        return kind.equals(wanted.id());
    }
}
