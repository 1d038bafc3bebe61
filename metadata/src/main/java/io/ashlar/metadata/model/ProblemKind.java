package io.ashlar.metadata.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kinds of {@link Problem}, which the manual describes under "Problem kinds". A new kind needs
 * a constant here, the code in {@code catalog.health} that finds it, and an alert rule. The
 * commands, the API, the console and the metrics then show it.
 */
public enum ProblemKind {
    DEGRADED("degraded", Severity.DEGRADED, Subject.VOLUME),
    UNAVAILABLE("unavailable", Severity.STOPPED, Subject.VOLUME),
    /** Its detail is a clause that names the largest users of the device, if they are known. */
    DEVICE_FULL("device-full", Severity.AT_RISK, Subject.DEVICE),
    DEVICE_HUNG("device-hung", Severity.AT_RISK, Subject.SERVER),
    PARENT_OVERRIDDEN("parent-overridden", Severity.UNKNOWN, Subject.VOLUME),
    KEY_MISSING("key-missing", Severity.AT_RISK, Subject.SERVER),
    PEER_DOWN("peer-down", Severity.DEGRADED, Subject.PEER),
    WRITES_WAIT("writes-wait", Severity.STOPPED, Subject.VOLUME),
    UNREACHABLE("unreachable", Severity.DEGRADED, Subject.SERVER),
    /** Its detail is the id of the device, if no other device can take its mirrors. */
    SLOW_DEVICE("slow-device", Severity.DEGRADED, Subject.SERVER),
    FAULTY_LINK("faulty-link", Severity.DEGRADED, Subject.SERVER),
    CPU_STARVED("cpu-starved", Severity.DEGRADED, Subject.SERVER),
    PATH_MTU("path-mtu", Severity.DEGRADED, Subject.NONE),
    SLOW_PEER("slow-peer", Severity.DEGRADED, Subject.PEER),
    UNREADABLE("block-unreadable", Severity.AT_RISK, Subject.VOLUME),
    WAITS_FOR_SPACE("waits-for-space", Severity.NOTICE, Subject.VOLUME),
    COPY_STALLED("copy-stalled", Severity.DEGRADED, Subject.VOLUME),
    REWRITE_INTERRUPTED("rewrite-interrupted", Severity.STOPPED, Subject.VOLUME),
    DATA_MISSING("data-missing", Severity.AT_RISK, Subject.VOLUME),
    SCHEDULE("schedule", Severity.NOTICE, Subject.VOLUME),
    BACKUP("backup", Severity.NOTICE, Subject.VOLUME),
    DRILL("drill", Severity.NOTICE, Subject.VOLUME),
    /** Its subject is the name under which the store has the backups. */
    BACKUP_DAMAGED("backup-damaged", Severity.NOTICE, Subject.VOLUME),
    VERIFICATION_OVERDUE("verification-overdue", Severity.NOTICE, Subject.STORE),
    /** Its detail is the id of the oldest of its volumes. */
    NO_BACKUP("no-backup", Severity.REMINDER, Subject.NONE),
    KIT_UNCONFIRMED("kit-unconfirmed", Severity.REMINDER, Subject.STORE),
    MASTER_KEY_UNSAVED("master-key-unsaved", Severity.REMINDER, Subject.NONE),
    NOT_ENCRYPTED("not-encrypted", Severity.REMINDER, Subject.NONE),
    LOCKS_NOT_EXTENDED("locks-not-extended", Severity.REMINDER, Subject.STORE),
    SELECTOR_FAILING("selector-failing", Severity.NOTICE, Subject.SELECTOR),
    /** Its detail is the purpose of the selector, because two may have the same labels. */
    SELECTOR_BLOCKED("selector-blocked", Severity.NOTICE, Subject.SELECTOR),
    NO_RUNNER("no-runner", Severity.NOTICE, Subject.NONE),
    DEVICE_STUCK("device-drain-stuck", Severity.NOTICE, Subject.DEVICE),
    PEERS("metadata-peers", Severity.NOTICE, Subject.PEER),
    STUCK("drain-stuck", Severity.NOTICE, Subject.SERVER),
    MAINTENANCE("maintenance", Severity.NOTICE, Subject.SERVER),
    MAINTENANCE_EXPIRED("maintenance-expired", Severity.NOTICE, Subject.SERVER),
    CERTIFICATE_EXPIRING("certificate-expiring", Severity.ADVANCE_WARNING, Subject.CERTIFICATE),
    CERTIFICATE_EXPIRED("certificate-expired", Severity.AT_RISK, Subject.CERTIFICATE),
    TOKEN_EXPIRING("token-expiring", Severity.ADVANCE_WARNING, Subject.TOKEN),
    NO_SPARE_CAPACITY("no-spare-capacity", Severity.ADVANCE_WARNING, Subject.SERVER),
    NOT_REDUNDANT("not-redundant", Severity.ADVANCE_WARNING, Subject.NONE),
    TABLES_REBUILT("tables-rebuilt", Severity.NOTICE, Subject.NONE),
    DEVICE_FILLING("device-filling", Severity.ADVANCE_WARNING, Subject.DEVICE),
    OWNER_ABSENT("owner-absent", Severity.REMINDER, Subject.NONE),
    HOST_PATHS("host-paths", Severity.DEGRADED, Subject.HOST),
    HOST_UNAUTHENTICATED("host-unauthenticated", Severity.AT_RISK, Subject.HOST),
    HOST_KEYS_UNREADABLE("host-keys-unreadable", Severity.DEGRADED, Subject.SERVER),
    LAST_PATH("last-path", Severity.AT_RISK, Subject.SERVER),
    NODE_LOST("node-lost", Severity.STOPPED, Subject.NODE),
    SHARE_DOWN("share-down", Severity.STOPPED, Subject.VOLUME),
    RECEIVER_FAILING("receiver-failing", Severity.NOTICE, Subject.RECEIVER),
    REPLICATION_LAG("replication-lag", Severity.DEGRADED, Subject.GROUP),
    SPLIT_BRAIN("replication-split-brain", Severity.AT_RISK, Subject.GROUP),
    REMOTE("replication-remote", Severity.NOTICE, Subject.REMOTE),
    NO_PRIMARY("replication-no-primary", Severity.STOPPED, Subject.GROUP),
    REPLICA_DAMAGED("replication-damaged", Severity.AT_RISK, Subject.GROUP),
    POINT_KEPT("replication-point-kept", Severity.NOTICE, Subject.SNAPSHOT);

    /** How urgent a problem is. The diagnosis of a volume or device may refine it. */
    public enum Severity {
        STOPPED,
        UNKNOWN,
        AT_RISK,
        DEGRADED,
        NOTICE,
        /** A notice of a later outage. The cluster still counts as healthy. */
        ADVANCE_WARNING,
        /**
         * A step that every new cluster or volume has yet to take. The status lists it apart from
         * the other problems, and receivers are told only after a grace period.
         */
        REMINDER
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
        REMOTE,
        /** A backup store, by its name, or by its location if it is not registered. */
        STORE
    }

    /** The most problems that the status lists of a kind that can have thousands. */
    public static final int MAX_LISTED = 10;

    private final String id;
    private final Severity severity;
    private final Subject subject;

    ProblemKind(String id, Severity severity, Subject subject) {
        this.id = id;
        this.severity = severity;
        this.subject = subject;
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

    /** Creates a problem with the remedies that its message quotes. */
    public Problem of(String name, Advice message) {
        return new Problem(
                id, name, message.text(), message.remedies(), "", List.of(), Optional.empty());
    }

    /** The stable name in JSON and in metrics. */
    public String id() {
        return id;
    }

    public Subject subject() {
        return subject;
    }
}
