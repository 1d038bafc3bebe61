package io.ashlar.dataplane.lease;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.ByteAccess;
import io.ashlar.dataplane.coordinator.CoordinatorPort;
import io.ashlar.dataplane.coordinator.DeletedVolumeTrim;
import io.ashlar.dataplane.coordinator.FlattenPermit;
import io.ashlar.dataplane.coordinator.Liveness;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.coordinator.OriginCopy;
import io.ashlar.dataplane.coordinator.Redundancy;
import io.ashlar.dataplane.coordinator.VolumeCoordinator;
import io.ashlar.dataplane.forward.ClaimTable;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.source.SourceConnection;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SourceUser;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One epoch in which this server coordinates a volume. This class connects the coordinator to the
 * mirrors, the clients and the metadata group, and ends the epoch when the volume has no clients
 * and no background work. Runs on the volume's loop.
 *
 * <p>No reply is passed to the coordinator after it has stepped down.
 */
public final class ServedEpoch {

    /** An idle coordinator keeps its lease this long, in case a client reconnects. */
    private static final long LINGER_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * A volume's owner may be restarting its relay. Without the metadata group, it could not get a
     * new lease (P9).
     */
    private static final long OWNED_LINGER_NANOS = Duration.ofMinutes(10).toNanos();

    private final LeaseContext context;
    private final LeaseWatcher watcher;
    private final VolumeHost owner;

    /**
     * The volume's row as of the lease grant. Size, policy and publications are fixed for the whole
     * epoch.
     */
    private final VolumeRow row;

    private final VolumeCoordinator coordinator;
    private final ByteAccess bytes;
    private final ClaimTable claims;
    private final CopyClaim copies;
    private final Optional<CloneParent> cloneParent;
    private final Optional<ExternalOrigin> external;
    private final Optional<RateLimit> limit;
    private final IsolationTimer isolation = new IsolationTimer();
    private final IsolationTimer ownLinkFault = new IsolationTimer();
    private final Set<Attachment> attachments = new LinkedHashSet<>();
    private final ClientLocality locality;
    private final NamedSnapshots snapshots = new NamedSnapshots();

    /** The mirrors whose replies are routed to this epoch. */
    private final Set<MirrorId> mirrors = new HashSet<>();

    /** The location of each mirror. */
    private final Map<MirrorId, LocationRow> locations = new HashMap<>();

    /** The latest flush of each extent, if the volume has an external source. */
    private final Map<ExtentId, ExtentFlush> flushes = new LinkedHashMap<>();

    /** Present once the volume is known to be deleted and not yet trimmed. */
    private Optional<DeletedVolumeTrim> trim = Optional.empty();

    /** Whether the takeover has completed. It stays set after the epoch ends. */
    private boolean served;

    /** Whether the coordinator has stepped down. */
    private boolean over;

    /** Whether a resync or a repair has made progress. */
    private boolean repaired;

    /** Whether a block was found that no mirror can read. */
    private boolean foundUnreadable;

    /**
     * Whether the metadata group has yet to answer the report that the origin snapshot has been
     * copied.
     */
    private boolean reportingCopy;

    /** Whether the log last said that writes wait for copies. */
    private boolean writesWait;

    /** When the volume last had a client or background work. */
    private long neededAt;

    /** Until when the lease is kept for an owner that has disconnected. */
    private long awaitsOwnerUntil;

    ServedEpoch(
            LeaseContext context,
            LeaseWatcher watcher,
            VolumeHost owner,
            long number,
            VolumeView view,
            BlockCipher cipher) {
        this.context = context;
        this.watcher = watcher;
        this.owner = owner;
        Local local = context.local();
        long now = context.now();
        row = view.volume();
        snapshots.update(view);
        locality = new ClientLocality(local.server());
        copies = new CopyClaim(local.copies(), now);
        external =
                row.origin()
                        .filter(Origin::isExternal)
                        .map(_ ->
                                new ExternalOrigin(
                                        cipher, row.sizeBytes(), context::now, this::storeFetched));
        cloneParent =
                external.map(OriginSource.class::cast)
                        .or(() -> row.origin().map(from -> context.port().open(from, cipher)))
                        .map(CloneParent::new);
        cloneParent.ifPresent(parent -> parent.replanned(view));
        coordinator =
                new VolumeCoordinator(
                        local.cluster(),
                        number,
                        view,
                        local.server(),
                        local.timing(),
                        copies.budget(),
                        new Port(),
                        cloneParent.map(CloneParent::origin));
        bytes = new ByteAccess(coordinator, cipher);
        claims = new ClaimTable(context.port().loop(), this::settle, ClaimTable.MAX_PATHS);
        VolumeLimits limits = row.policy().limits();
        limit = limits.any() ? Optional.of(new RateLimit(limits, now)) : Optional.empty();
        neededAt = now;
        awaitsOwnerUntil = now;
    }

    /** Returns the volume's id. */
    public VolumeId volume() {
        return row.id();
    }

    /** Returns the volume's name. */
    public String name() {
        return owner.name();
    }

    /** Returns the publications that are valid in this epoch. */
    Publications publications() {
        return row.publications();
    }

    NamedSnapshots snapshots() {
        return snapshots;
    }

    /** Returns the epoch number. */
    public long number() {
        return coordinator.epoch();
    }

    /** Returns the coordinator, for status output and checkers. */
    public VolumeCoordinator coordinator() {
        return coordinator;
    }

    /** Whether clients are served now. */
    public boolean serving() {
        return served && !over;
    }

    /** Returns a metrics sample of the volume with this redundancy. */
    public VolumeReading reading(Redundancy redundancy) {
        long flattening = cloneParent.map(CloneParent::blocksToCopy).orElse(0L);
        return VolumeReading.of(
                serving(),
                number(),
                redundancy.plusBlocksToCopy(flattening),
                limit.map(RateLimit::throttledNanos).orElse(0L));
    }

    /** Returns the data that keeps a resync or the copy of the origin from finishing. */
    public List<UnreadableRange> unreadable() {
        List<UnreadableRange> ranges = new ArrayList<>();
        coordinator.unreadableBlocks().forEach(block -> ranges.add(range(block, 1, false)));
        cloneParent.ifPresent(parent ->
                parent.unreadablePage()
                        .ifPresent(page ->
                                ranges.add(range(page * Blocks.PER_PAGE, Blocks.PER_PAGE, true))));
        return ranges;
    }

    private UnreadableRange range(long firstBlock, long blocks, boolean inherited) {
        long offset = firstBlock << Blocks.SHIFT;
        return new UnreadableRange(
                volume(),
                offset,
                Math.min(blocks << Blocks.SHIFT, row.sizeBytes() - offset),
                inherited);
    }

    /** Whether a resync or a repair made progress in this epoch, or none was needed. */
    boolean useful() {
        return repaired
                || (served
                        && !foundUnreadable
                        && extents().allMatch(e -> e.inSync().size() == e.mirrors().size()));
    }

    private Stream<ExtentRow> extents() {
        return coordinator.status().stream().map(VolumeCoordinator.ExtentStatus::row);
    }

    // ---- clients ----

    ClientLocality locality() {
        return locality;
    }

    /** Returns this lease if it should move to the server of its clients now. */
    Optional<MisplacedLease> misplaced(long delay, Predicate<ServerId> inService) {
        return locality.target(delay, inService, context.now())
                .filter(_ -> !coordinator.takingSnapshots())
                .map(target -> new MisplacedLease(row, number(), target, coordinator.servers()));
    }

    /** Attaches a client of the given server. Call it only while {@link #serving} is true. */
    Route attach(ServerId through) {
        Attachment attachment =
                new Attachment(
                        context,
                        row,
                        bytes,
                        coordinator.minimumCopies(),
                        limit,
                        gone -> detached(gone, through));
        attachments.add(attachment);
        locality.attached(through, context.now());
        AttachedVolume watched = watcher.attached(this, attachment);
        return new Route(
                watched,
                context.local().server(),
                number(),
                extents().mapToLong(ExtentRow::lossyActivations).sum(),
                extents().anyMatch(ExtentRow::lossUntold),
                Admission.of(row.publications()),
                claims.registry(watched, context.isSelf(through)));
    }

    private void settle(Runnable then) {
        bytes.settle(Reply.of(_ -> then.run(), (_, why) -> stepDown(why)));
    }

    private void detached(Attachment attachment, ServerId through) {
        if (attachments.remove(attachment)) {
            locality.detached(through, context.now());
            if (attachments.isEmpty()) {
                coordinator.reportIdleExtents();
            }
            if (!row.publications().owned().isEmpty()) {
                awaitsOwnerUntil = context.now() + OWNED_LINGER_NANOS;
            }
        }
        neededAt = context.now();
    }

    void callRoll() {
        List.copyOf(attachments).forEach(Attachment::callRoll);
    }

    void holdAttachments() {
        attachments.forEach(Attachment::hold);
    }

    void loseAttachments() {
        List<Attachment> lost = List.copyOf(attachments);
        attachments.clear();
        lost.forEach(Attachment::lost);
    }

    // ---- mirrors ----

    void begin(VolumeView view) {
        watcher.began(this);
        trimIfDeleted(view);
        connect(view, Set.of());
    }

    private void connect(VolumeView view, Set<ServerId> known) {
        for (MirrorId dropped : mirrors.stream().filter(one -> !coordinator.knows(one)).toList()) {
            mirrors.remove(dropped);
            locations.remove(dropped);
            context.receivers().remove(dropped);
        }
        view.extents().forEach(extent -> mirrors.addAll(extent.mirrors()));
        locations.putAll(view.locations());
        mirrors.forEach(mirror -> context.receivers().put(mirror, this::received));
        for (ServerId server : coordinator.servers()) {
            if (!known.contains(server)) {
                link(server, context.isSelf(server) || context.port().want(server));
            }
        }
    }

    private void received(FromMirror message) {
        guarded(() -> coordinator.received(message));
    }

    void linked(ServerId server, boolean up) {
        if (coordinator.servers().contains(server)) {
            if (up) {
                isolation.reset(); // the timer is not polled while all is healthy
            }
            link(server, up);
        }
    }

    private void link(ServerId server, boolean up) {
        guarded(() -> coordinator.link(server, up));
    }

    /** Describes what the takeover waits for; empty if it is complete. */
    Optional<String> awaited() {
        List<ExtentRow> waiting =
                coordinator.status().stream()
                        .filter(extent -> !extent.active())
                        .map(VolumeCoordinator.ExtentStatus::row)
                        .toList();
        return served || waiting.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        MissingMirrors.ofTakeover(
                                waiting,
                                locations,
                                server -> context.isSelf(server) || context.port().up(server)));
    }

    /** Whether the mirrors have been unreachable for too long, although others may reach them. */
    boolean staysIsolated(VolumeView view) {
        Timing timing = context.local().timing();
        return isolation.lasts(coordinator.cutOff(view), timing, context.now())
                || ownLinkFault.lasts(coordinator.suspectsOwnLink(), timing, context.now());
    }

    // ---- metadata changes and timers ----

    void replanned(VolumeView view) {
        snapshots.update(view);
        if (view.volume().origin().isPresent()) {
            cloneParent.ifPresent(parent -> parent.replanned(view));
        } else {
            guarded(this::standAlone);
        }
        if (view.volume().lease().epoch() == number() && view.volume().outgrown()) {
            // Size, policy and publications (H31) are fixed for an epoch, so a change needs a new
            // one.
            stepDown("the volume's size, policy or publications have changed");
        }
        trimIfDeleted(view);
        Set<ServerId> known = coordinator.servers();
        guarded(() -> coordinator.replanned(view));
        if (!over) {
            connect(view, known);
        }
    }

    /** Handles timeouts and background work. Call it about every 25 ms. */
    public void tick() {
        guarded(this::doTick);
    }

    /**
     * Whether the coordinator is only waiting for client requests, so that ticks may be infrequent.
     */
    public boolean quiescent() {
        return (!attachments.isEmpty() || awaitsOwner()) && coordinator.quiescent() && !copying();
    }

    private void doTick() {
        boolean flattens = needsOrigin() && external.filter(ExternalOrigin::copyWaits).isEmpty();
        copies.renew(coordinator.needsCopyBandwidth() || flattens, context.now());
        coordinator.tick();
        if (ownLinkFault.isRunning() && !coordinator.suspectsOwnLink()) {
            ownLinkFault.reset(); // the timer is not polled while all is healthy
        }
        if (serving()) {
            external.ifPresent(ExternalOrigin::tick);
            cloneParent.ifPresent(from -> from.tick(this::beginFlatten));
            logIfWritesWait();
            trim.ifPresent(DeletedVolumeTrim::tick);
        }
        // A takeover may outlast the idle timeout, so the timeout starts only after it.
        if (!served
                || !attachments.isEmpty()
                || copying()
                || coordinator.awaitsResync()
                || coordinator.takingSnapshots()
                || trim.filter(DeletedVolumeTrim::busy).isPresent()) {
            neededAt = context.now();
        } else if (context.now() - neededAt > LINGER_NANOS && !awaitsOwner()) {
            coordinator.reportIdleExtents();
            stepDown("no client is attached and no background work is left");
        }
    }

    private boolean awaitsOwner() {
        return awaitsOwnerUntil - context.now() > 0 && trim.isEmpty();
    }

    private void logIfWritesWait() {
        if (writesWait == coordinator.minimumCopies().met()) {
            writesWait = !writesWait;
            watcher.happened(
                    this,
                    (writesWait
                                    ? "writes wait: an extent has fewer than %s in-sync copies"
                                    : "writes resume: every extent has %s in-sync copies")
                            .formatted(row.policy().minCopies()));
        }
    }

    /** Whether a resync or a copy of the origin is in progress. */
    private boolean copying() {
        return coordinator.resyncing() || needsOrigin();
    }

    private boolean needsOrigin() {
        return cloneParent.filter(CloneParent::busy).isPresent();
    }

    private void trimIfDeleted(VolumeView view) {
        if (trim.isEmpty() && view.volume().needsTrim()) {
            Runnable report = () -> submit(new Command.RecordTrimmed(volume()), _ -> {});
            trim =
                    Optional.of(
                            new DeletedVolumeTrim(
                                    coordinator, row.sizeBytes(), context::now, report));
        }
    }

    /** Returns the receiver of a runner's connection, if the volume has an external source. */
    public Optional<SourceUser> sourceUser() {
        return external.map(origin ->
                new SourceUser() {
                    @Override
                    public EventLoop loop() {
                        return context.port().loop();
                    }

                    @Override
                    public void connected(SourceConnection connection) {
                        origin.connected(connection);
                    }
                });
    }

    private void storeFetched(long first, Payload blocks) {
        guarded(() -> bytes.storeFetched(first, blocks));
    }

    private OriginCopy beginFlatten() {
        coordinator.flattenBegins();
        return new OriginCopy(
                bytes,
                row.sizeBytes(),
                copies.budget(),
                external.isPresent()
                        ? FlattenPermit.RESERVED
                        : context.local().copies().flattens().permit(volume()),
                context::now,
                this::originCopied);
    }

    /** Reports that all inherited data is on the clone's own mirrors, which releases the origin. */
    private void originCopied() {
        if (reportingCopy) {
            return;
        }
        reportingCopy = true;
        external.ifPresentOrElse(
                origin ->
                        origin.afterLastCheck(() -> reportCopyAfter(List.copyOf(flushes.values()))),
                this::reportCopy);
    }

    /**
     * Records the copy's flushes first. A mirror that is later rolled back to before them is then
     * detected even if it is the only member (H33), and does not serve zeros.
     */
    private void reportCopyAfter(List<ExtentFlush> unrecorded) {
        if (unrecorded.isEmpty()) {
            reportCopy();
            return;
        }
        int count = Math.min(unrecorded.size(), ExtentFlush.MAX_PER_REPORT);
        submit(
                new Command.RecordFlushes(unrecorded.subList(0, count)),
                answer -> {
                    if (answer instanceof Answer.Done) {
                        reportCopyAfter(unrecorded.subList(count, unrecorded.size()));
                    } else {
                        reportingCopy = false;
                    }
                });
    }

    private void reportCopy() {
        submit(
                new Command.OriginCopied(volume(), number()),
                answer -> {
                    reportingCopy = false;
                    if (answer instanceof Answer.Done) {
                        watcher.happened(
                                this,
                                "stands alone: all data of its %s has been copied"
                                        .formatted(
                                                external.isPresent()
                                                        ? "external source"
                                                        : "origin snapshot"));
                        standAlone();
                    }
                });
    }

    private void standAlone() {
        coordinator.standsAlone();
        cloneParent.ifPresent(CloneParent::close);
    }

    /** Ends the epoch, unless it has ended. */
    public void stepDown(String why) {
        coordinator.resign(why);
    }

    /**
     * Runs a step, and ends the epoch if the step throws because an invariant is violated. A later
     * epoch may then serve the volume again.
     */
    private void guarded(Runnable step) {
        if (over) {
            return;
        }
        try {
            step.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            watcher.broke(this, e);
            stepDown("a broken invariant: " + e);
        }
    }

    private void submit(Command command, Consumer<Answer> then) {
        context.control().submit(command, unlessOver(then));
    }

    private <T> Consumer<T> unlessOver(Consumer<T> then) {
        return context.onLoop(answer -> guarded(() -> then.accept(answer)));
    }

    private final class Port implements CoordinatorPort {

        @Override
        public long now() {
            return context.now();
        }

        @Override
        public Liveness liveness() {
            return context.port().liveness();
        }

        @Override
        public void send(ServerId server, ToMirror message) {
            context.port().send(server, message);
        }

        @Override
        public void propose(Command.MemberChange change) {
            Consumer<Answer.MemberResult> then =
                    unlessOver(result -> coordinator.changed(change, result));
            context.control().propose(change, (_, result) -> then.accept(result));
        }

        @Override
        public void flushed(ExtentFlush flush) {
            context.control().flushed(flush);
            if (external.isPresent()) {
                flushes.put(flush.extent(), flush);
            }
        }

        @Override
        public boolean recordsIdleExtents() {
            return context.control().recordsIdleExtents();
        }

        @Override
        public void idle(ExtentFlush flush) {
            context.control().idle(flush);
        }

        @Override
        public void taken(Command.SnapshotTaken snapshot) {
            submit(
                    snapshot,
                    answer -> {
                        if (answer instanceof Answer.Rejected rejected) {
                            watcher.happened(
                                    ServedEpoch.this,
                                    "retrying a snapshot that the metadata group rejected: "
                                            + rejected.message());
                            coordinator.notTaken(snapshot);
                        }
                    });
        }

        @Override
        public void advance(Command.AdvanceSnapshot step) {
            context.control().advance(step, unlessOver(answer -> advanced(step, answer)));
        }

        private void advanced(Command.AdvanceSnapshot step, Answer answer) {
            if (answer instanceof Answer.Done) {
                coordinator.advanced(step);
            } else {
                coordinator.givenUp(step);
            }
        }

        @Override
        public void giveUp(Command.GiveUpSnapshot snapshot) {
            watcher.gaveUp(ServedEpoch.this, snapshot);
            context.control().submit(snapshot, _ -> {});
        }

        @Override
        public void serving() {
            served = true;
            watcher.happened(ServedEpoch.this, "serving under epoch " + number());
            owner.serves();
        }

        @Override
        public void resigned(String why) {
            over = true;
            watcher.ended(ServedEpoch.this, why);
            copies.renew(false, now());
            cloneParent.ifPresent(CloneParent::close);
            mirrors.forEach(context.receivers()::remove);
            owner.ended(ServedEpoch.this);
        }

        @Override
        public void noted(Note note) {
            repaired |=
                    note instanceof Note.MemberAdded
                            || note instanceof Note.BlocksCopied
                            || note instanceof Note.BlockRepaired;
            foundUnreadable |= note instanceof Note.BlockUnreadable;
            watcher.noted(ServedEpoch.this, note);
        }
    }

    /**
     * Tells the metadata group where this epoch has ended, so that replication needs no takeover to
     * find the volume unchanged.
     */
    void reportEnd() {
        if (row.labels().containsKey(ReplicationRow.LABEL)
                && row.publications().of(ReplicationRow.NODE).isEmpty()) {
            context.control()
                    .submit(
                            new Command.RecordIdle(volume(), number(), coordinator.lastSeqs()),
                            _ -> {});
        }
    }
}
