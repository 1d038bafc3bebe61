package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.time.Durations;
import io.ashlar.dataplane.server.control.Notices;
import io.ashlar.dataplane.shard.HostedMirror;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.UnlistedMirror;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the mirrors and snapshots that the mapping tables no longer have, unless a recovery may
 * need them (mapping-tables.md, "Garbage collection"). Those with ids that the tables have not
 * assigned yet are kept too, because the tables may have been restored from an old copy. Runs on
 * one thread.
 */
public final class GarbageCollection {

    private static final Logger LOG = LoggerFactory.getLogger(GarbageCollection.class);

    /** The interval of the full mirror listing, which runs even if nothing was deleted. */
    private static final Duration LIST_PLACED = Duration.ofMinutes(1);

    /**
     * The time added to the interval of the full listing for each listed mirror, to bound the load
     * on the metadata leader.
     */
    private static final Duration PER_MIRROR = Duration.ofMillis(20);

    /** The checks for rolled-back mirrors on this server. */
    interface RollbackChecks {
        /** Whether these devices have been checked. */
        boolean covers(List<DeviceId> devices);

        /** Checks all devices now, and returns once the tables have recorded the result. */
        void repeat();
    }

    private final Holder self;
    private final MetadataClient client;
    private final MirrorInventory mirrors;
    private final Supplier<List<DeviceId>> openDevices;
    private final OverrideCandidates candidates;
    private final RollbackChecks rollbacks;
    private final Notices.Topic ended;
    private long snapshotsEnded = -1;
    private long mirrorsGone = -1;
    private long nextList = System.nanoTime();
    private volatile int devicesListed;

    /** The unlisted mirrors that are kept for now. Each run examines them again. */
    private List<UnlistedMirror> kept = List.of();

    /** The mirrors that were already unlisted when this process first examined their device. */
    private final Set<MirrorId> unlistedAtStart = new HashSet<>();

    public GarbageCollection(
            Holder self,
            MetadataClient client,
            MirrorInventory mirrors,
            Supplier<List<DeviceId>> openDevices,
            OverrideCandidates candidates,
            RollbackChecks rollbacks,
            Notices notices) {
        this.self = self;
        this.client = client;
        this.mirrors = mirrors;
        this.openDevices = openDevices;
        this.rollbacks = rollbacks;
        this.candidates = candidates;
        this.ended = notices.topic(Notice::ended);
    }

    /** Whether the unlisted mirrors of every open device have been examined. Thread-safe. */
    public boolean coversAllDevices() {
        return devicesListed >= openDevices.get().size();
    }

    /**
     * Frees what has been removed since the last run. Does nothing until all open devices have been
     * checked for a rollback, because a rolled-back mirror on one may need data on another.
     */
    public void run() {
        List<DeviceId> devices = openDevices.get();
        if (!rollbacks.covers(devices)) {
            return;
        }
        int open = devices.size();
        // The full listing also finds snapshots that were taken or copied during their deletion.
        if (System.nanoTime() - nextList >= 0 || open > devicesListed) {
            follow(new Query.ListMirrors(self.server()))
                    .filter(placed -> placed.knownMirrors().any())
                    .ifPresent(placed -> {
                        Duration pause =
                                LIST_PLACED.plus(
                                        Durations.times(PER_MIRROR, placed.mirrors().size(), 1));
                        nextList = System.nanoTime() + pause.toNanos();
                        devicesListed = open;
                    });
        } else if (kept.isEmpty()) {
            ended.ifChanged(this::followChanges);
        } else {
            followChanges();
        }
    }

    private boolean followChanges() {
        return follow(new Query.ListMirrors(self.server(), snapshotsEnded, mirrorsGone, true))
                .isPresent();
    }

    private Optional<Answer.MirrorsOn> follow(Query.ListMirrors query) {
        if (!(client.ask(query) instanceof Answer.MirrorsOn placed)) {
            return Optional.empty();
        }
        boolean due = placed.knownMirrors().any() || !placed.ended().isEmpty() || !kept.isEmpty();
        boolean swept = due && free(placed);
        // Last, so that the next run gets the same changes again after a failure.
        // A full listing that has freed no snapshots does not replace the next incremental one.
        if (swept || query.incremental() || snapshotsEnded < 0) {
            snapshotsEnded = placed.snapshotsEnded();
        }
        mirrorsGone = placed.mirrorsGone();
        return Optional.of(placed);
    }

    /** Returns whether it has freed all snapshots that the listing lacks. */
    private boolean free(Answer.MirrorsOn placed) {
        Map<MirrorId, HostedMirror> hosted = mirrors.read();
        Set<MirrorId> listed = new HashSet<>(placed.mirrors());
        List<UnlistedMirror> unlisted =
                placed.knownMirrors().any()
                        ? hosted.values().stream()
                                .filter(m -> !listed.contains(m.id()))
                                .filter(m -> placed.knownMirrors().has(m.id().value()))
                                .map(GarbageCollection::unlisted)
                                .toList()
                        : kept;
        if (!coversAllDevices()) {
            unlisted.forEach(mirror -> unlistedAtStart.add(mirror.mirror()));
        }
        Needs needs = needs(hosted, unlisted);
        // A machine that is restored with its memory continues here, after the last check.
        if (!unlisted.stream().allMatch(needs::keeps) || needs.otherParents.anyRemovedIn(placed)) {
            rollbacks.repeat();
            needs = needs(hosted, unlisted);
        }
        List<UnlistedMirror> undecided = new ArrayList<>();
        for (UnlistedMirror mirror : unlisted) {
            if (!needs.keeps(mirror)) {
                drop(mirror);
            } else if (!needs.mirrors.contains(mirror.mirror()) || !relist(mirror)) {
                undecided.add(mirror);
            }
        }
        kept = undecided;
        boolean sweeps = placed.knownSnapshots().any() && !needs.parentsUnknown;
        if (sweeps) {
            mirrors.keepSnapshots(listed, needs.parents.addedTo(placed));
        }
        if (!placed.ended().isEmpty()) {
            mirrors.dropSnapshots(needs.parents.removedFrom(placed.ended()));
        }
        return sweeps;
    }

    /**
     * What a recovery may need.
     *
     * @param mirrors the unlisted mirrors that the tables should list again
     * @param parents the parents of those, and of the mirrors of unavailable extents
     * @param otherParents the parents of all other clones on this server
     * @param parentsUnknown whether a mirror of an unavailable extent is on no open device
     * @param possibleParents the unlisted mirrors from which such a mirror may inherit
     */
    private record Needs(
            Set<MirrorId> mirrors,
            NeededParents parents,
            NeededParents otherParents,
            boolean parentsUnknown,
            Set<MirrorId> possibleParents) {
        boolean keeps(UnlistedMirror mirror) {
            return mirrors.contains(mirror.mirror())
                    || parents.has(mirror.volume())
                    || possibleParents.contains(mirror.mirror());
        }
    }

    private Needs needs(Map<MirrorId, HostedMirror> hosted, List<UnlistedMirror> unlisted) {
        Set<MirrorId> needed = needed(unlisted);
        Set<MirrorId> unavailable = Set.copyOf(candidates.list());
        Map<Boolean, List<HostedMirror>> clones =
                hosted.values().stream()
                        .filter(mirror -> mirror.content() == MirrorContent.INHERITING)
                        .collect(
                                Collectors.partitioningBy(clone ->
                                        needed.contains(clone.id())
                                                || unavailable.contains(clone.id())));
        boolean parentsUnknown = !hosted.keySet().containsAll(unavailable);
        return new Needs(
                needed,
                new NeededParents(clones.getOrDefault(true, List.of()), hosted.values()),
                new NeededParents(clones.getOrDefault(false, List.of()), hosted.values()),
                parentsUnknown,
                parentsUnknown ? Set.copyOf(unlistedAtStart) : Set.of());
    }

    private static UnlistedMirror unlisted(HostedMirror mirror) {
        return new UnlistedMirror(
                mirror.id(), mirror.label().volume(), mirror.label().extent(), mirror.device());
    }

    private Set<MirrorId> needed(List<UnlistedMirror> unlisted) {
        Set<MirrorId> needed = new HashSet<>();
        for (int from = 0; from < unlisted.size(); from += UnlistedMirror.MAX_PER_QUERY) {
            int to = Math.min(unlisted.size(), from + UnlistedMirror.MAX_PER_QUERY);
            Query query = new Query.SelectNeededMirrors(unlisted.subList(from, to));
            needed.addAll(client.ask(query, Answer.Mirrors.class).mirrors());
        }
        return needed;
    }

    /** Returns whether the tables list the mirror again. */
    private boolean relist(UnlistedMirror mirror) {
        boolean listed =
                client.submit(new Command.RelistMirror(self, mirror)) instanceof Answer.Done;
        if (listed) {
            LOG.warn(
                    "keeping the former mirror {} of volume {}: its extent has no reachable in-sync mirror",
                    mirror.mirror(),
                    mirror.volume());
        }
        return listed;
    }

    private void drop(UnlistedMirror mirror) {
        LOG.info("dropping mirror {}: it is not placed here any more", mirror.mirror());
        mirrors.drop(mirror);
        unlistedAtStart.remove(mirror.mirror());
    }
}
