package io.ashlar.metadata.model;

/**
 * Something that an operator should know of, and can do something about.
 *
 * @param kind for scripts, for example {@link #DEGRADED}; later versions know more kinds
 * @param subject the name of the server or volume that it concerns
 * @param message one line that names the thing and the remedy
 */
public record Problem(String kind, String subject, String message) {

    /** A volume has fewer mirrors within reach than it should have. */
    public static final String DEGRADED = "degraded";

    /** A server is alive, and other servers do not reach it, or it does not reach them. */
    public static final String UNREACHABLE = "unreachable";

    /** Snapshots of a volume are not taken when they are due. */
    public static final String SCHEDULE = "schedule";

    /** The scheduled backup of a volume has failed, or is overdue. */
    public static final String BACKUP = "backup";

    /** Backups are scheduled, and no runner is alive. */
    public static final String NO_RUNNER = "no-runner";

    /** The metadata group bears fewer losses than its number of peers promises. */
    public static final String PEERS = "metadata-peers";

    /** The mirrors of a draining server have nowhere to go. */
    public static final String STUCK = "drain-stuck";
}
