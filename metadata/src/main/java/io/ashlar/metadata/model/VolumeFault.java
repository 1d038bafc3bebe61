package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Remedy.Action;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A reason why a volume cannot be read or written, may not be, or lacks a mirror although the
 * tables show it as in sync.
 *
 * @param servers the servers concerned, sorted by name
 * @param mirrors the mirrors concerned, for the kinds that say so
 * @param subject the snapshot, master key, replication group or blocks concerned, if any
 */
public record VolumeFault(
        Kind kind, List<ServerId> servers, List<MirrorId> mirrors, String subject) {

    /** The kinds of faults, the most severe first, with their effect on reads and writes. */
    public enum Kind {
        /** An extent has no reachable in-sync mirror. */
        NO_MIRROR(Verdict.NO, Verdict.NO),
        /**
         * The reachable in-sync mirrors of an extent have all lost power, so its takeover waits for
         * the others (P5). The fault lists one reachable mirror of each such extent.
         */
        POWER_LOSS(Verdict.NO, Verdict.NO),
        /** No mirror is reachable of an extent of a snapshot from which the clone reads. */
        NO_PARENT(Verdict.NO, Verdict.NO),
        /** The external source from which the volume still reads cannot be read. */
        NO_SOURCE(Verdict.NO, Verdict.UNKNOWN),
        /** No reachable server has the master key. */
        NO_KEY(Verdict.NO, Verdict.NO),
        /** A revert, restore or import has not ended. */
        REWRITE(Verdict.NO, Verdict.NO),
        /** A read, a scrub or a copy has found a block that no reachable mirror can read. */
        UNREADABLE_BLOCK(Verdict.NO, Verdict.YES),
        /** Its replication group admits clients on neither cluster. */
        NO_PRIMARY(Verdict.NO, Verdict.NO),
        /** The other cluster is the primary of its replication group. That is no problem. */
        REPLICA(Verdict.NO, Verdict.NO),
        /**
         * A mirror on a hung device cannot be removed, because of the minimum of in-sync mirrors.
         */
        WAITS_FOR_DEVICE(Verdict.UNKNOWN, Verdict.NO),
        TOO_FEW_COPIES(Verdict.YES, Verdict.NO),
        DEVICE_FULL(Verdict.YES, Verdict.NO),
        /** Only out-of-sync mirrors of a parent are reachable. They may lack the snapshot. */
        PARENT_STALE(Verdict.UNKNOWN, Verdict.UNKNOWN),
        /** An override has promoted a mirror of a parent that may lack the snapshot. */
        PARENT_OVERRIDDEN(Verdict.UNKNOWN, Verdict.UNKNOWN),
        /**
         * A parent has a lost block. The leader cannot tell whether the clone has overwritten it.
         */
        PARENT_DAMAGED(Verdict.UNKNOWN, Verdict.YES),
        /** Reads depend on something that a server has not reported. */
        UNREPORTED(Verdict.UNKNOWN, Verdict.UNKNOWN),
        /** Writes depend on something that a server has not reported. */
        WRITES_UNREPORTED(Verdict.YES, Verdict.UNKNOWN),
        /** One of its snapshots has a lost block. */
        SNAPSHOT_DAMAGED(Verdict.YES, Verdict.YES),
        /** The listed in-sync mirrors have lost power, and have not been resynced since. */
        SUSPECT(Verdict.YES, Verdict.YES),
        /** The listed in-sync mirrors have bad blocks, which another mirror can read. */
        MIRROR_DAMAGED(Verdict.YES, Verdict.YES),
        /** The listed mirrors are on live servers that most other servers cannot reach. */
        CUT_OFF(Verdict.YES, Verdict.YES),
        /** The listed mirrors are on devices that have stopped completing requests. */
        HUNG(Verdict.YES, Verdict.YES),
        /** It reads from an external source that it has not copied yet. That is no problem. */
        SOURCE(Verdict.YES, Verdict.YES);

        private final Verdict reads;
        private final Verdict writes;

        Kind(Verdict reads, Verdict writes) {
            this.reads = reads;
            this.writes = writes;
        }

        /** Returns the level from which a caller knows this kind. */
        int level() {
            return this == MIRROR_DAMAGED ? ClusterVersion.V0_4_0.level() : 0;
        }

        /** Whether clients are refused because of the role of a replication group. */
        public boolean isRole() {
            return this == NO_PRIMARY || this == REPLICA;
        }

        public Verdict reads() {
            return reads;
        }

        public Verdict writes() {
            return writes;
        }

        /** Whether it makes the volume {@link VolumeState#UNAVAILABLE}. */
        public boolean unavailable() {
            return this == NO_MIRROR
                    || this == POWER_LOSS
                    || this == NO_PARENT
                    || this == NO_SOURCE
                    || this == NO_KEY;
        }
    }

    /** Copies the lists. */
    public VolumeFault {
        servers = List.copyOf(servers);
        mirrors = List.copyOf(mirrors);
    }

    /** Creates a fault without mirrors. */
    public static VolumeFault of(Kind kind, Collection<ServerId> servers, String subject) {
        return new VolumeFault(kind, List.copyOf(new TreeSet<>(servers)), List.of(), subject);
    }

    /** Describes the cause, in a clause whose "it" is the volume. */
    public String cause() {
        String where = serverNames();
        return switch (kind) {
            case NO_MIRROR -> "no in-sync mirror is reachable; its last writes are on " + where;
            case POWER_LOSS ->
                    "its reachable mirrors lost power, so it waits for %s, which may have later writes"
                            .formatted(where);
            case NO_PARENT ->
                    "it reads from snapshot %s, which has no reachable mirror on %s"
                            .formatted(subject, where);
            case NO_SOURCE ->
                    "the data that it has not copied cannot be read from its source ("
                            + subject
                            + ")";
            case SOURCE -> "it still depends on its source (" + subject + ")";
            case NO_KEY -> "no reachable server has its master key '" + subject + "'";
            case REWRITE -> "its " + subject + " has not ended";
            case UNREADABLE_BLOCK, SNAPSHOT_DAMAGED ->
                    subject.isEmpty()
                            ? "no mirror can read one of its blocks"
                            : "no reachable mirror can read " + subject;
            case PARENT_DAMAGED ->
                    "no reachable mirror can read " + subject + ", from which it reads";
            case NO_PRIMARY ->
                    "neither cluster is the primary of its replication group '" + subject + "'";
            case REPLICA ->
                    "the other cluster is the primary of its replication group '" + subject + "'";
            case WAITS_FOR_DEVICE ->
                    "a device of %s hangs, and --min-in-sync forbids continuing without it"
                            .formatted(where);
            case TOO_FEW_COPIES -> "it has fewer in-sync copies than its --min-copies";
            case DEVICE_FULL -> "a device with one of its mirrors is full on " + where;
            case PARENT_STALE ->
                    "it reads from snapshot %s, whose in-sync mirrors on %s are not reachable; the others may lack it"
                            .formatted(subject, where);
            case PARENT_OVERRIDDEN ->
                    "it reads from snapshot %s, which may have been lost in an override"
                            .formatted(subject);
            case UNREPORTED, WRITES_UNREPORTED ->
                    "the metadata leader has no complete report from " + where;
            case SUSPECT -> "its mirror on " + where + " lost power, and may lack unflushed writes";
            case MIRROR_DAMAGED -> "its mirror on " + where + " has bad blocks";
            case CUT_OFF -> "most other servers cannot reach " + where;
            case HUNG -> "a device of " + where + " has stopped completing requests";
        };
    }

    /** Says what an operator can do, in a clause. */
    public Advice remedy(String volume) {
        String where = serverNames();
        return switch (kind) {
            case NO_MIRROR ->
                    Advice.of("bring back %s, or see %s", where, Action.EXPLAIN.on(volume));
            case POWER_LOSS ->
                    Advice.of(
                            "bring back %s, or run 'ashlar resume', an override that gives up only unflushed writes",
                            where);
            case NO_PARENT, PARENT_STALE ->
                    Advice.of(
                            "bring back %s, or see %s",
                            where, Action.EXPLAIN.on(subject.split("@", 2)[0]));
            case NO_KEY ->
                    Advice.of("add the key to the servers' --master-key file, and reload them");
            case REWRITE -> Advice.of("see 'ashlar rewrite list'");
            case NO_SOURCE -> Advice.of("see 'ashlar source list'");
            case SOURCE -> Advice.of("keep the source and a runner available until the copy ends");
            case UNREADABLE_BLOCK ->
                    Advice.of(
                            "bring back any mirror that is down, or overwrite that data from a backup or a replica");
            case PARENT_DAMAGED ->
                    Advice.of(
                            "bring back any mirror that is down, or overwrite that data in the clone and run %s",
                            Action.FLATTEN.on(volume));
            case SNAPSHOT_DAMAGED ->
                    Advice.of(
                            "bring back any mirror that is down, or delete the damaged snapshots or let them expire");
            case NO_PRIMARY ->
                    Advice.of(
                            "run 'ashlar replication promote %s' on the cluster that is to serve it",
                            subject);
            case REPLICA -> Advice.of("use one of its snapshots, or promote the group");
            case DEVICE_FULL, TOO_FEW_COPIES -> Advice.of("see %s", Action.EXPLAIN.on(volume));
            case WAITS_FOR_DEVICE, HUNG ->
                    Advice.of(
                            "check the disk, and stop " + where + " if the disk does not recover");
            case PARENT_OVERRIDDEN ->
                    Advice.of(
                            "run %s, which fails if an inherited block is lost",
                            Action.FLATTEN.on(volume));
            case UNREPORTED, WRITES_UNREPORTED ->
                    Advice.of("wait a few seconds, and upgrade " + where + " if this lasts");
            case SUSPECT -> Advice.of("wait for its resync");
            case MIRROR_DAMAGED ->
                    Advice.of(
                            "wait for their repair from the other mirrors, and check the disk of "
                                    + where);
            case CUT_OFF ->
                    Advice.of(
                            "check the --peer address, the firewall and the certificate of "
                                    + where);
        };
    }

    /** Describes a fault about lost blocks as a problem. */
    public Problem asUnreadable(String volume) {
        return asProblem(
                ProblemKind.UNREADABLE, volume, "volume '%s' has damaged data".formatted(volume));
    }

    /** Returns a problem of a volume that this fault causes. */
    public Problem asProblem(ProblemKind problem, String volume, String symptom) {
        String id = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
        Stream<String> subjects =
                servers.isEmpty() ? Stream.of(subject) : servers.stream().map(ServerId::name);
        return problem.of(volume, Advice.of("%s: %s; %s", symptom, cause(), remedy(volume)))
                .withCauses(subjects.map(name -> new Problem.Cause(id, name)).toList());
    }

    private String serverNames() {
        return servers.stream().map(ServerId::name).collect(Collectors.joining(" and "));
    }
}
