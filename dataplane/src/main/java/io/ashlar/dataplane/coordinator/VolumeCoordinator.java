package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.SessionNumber;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.Together;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Coordinates a volume during one lease. It splits whole-block requests by extent, and passes the
 * pieces to one {@link ExtentCoordinator} per extent. {@link ByteAccess} adds byte granularity.
 *
 * <p>All calls run on the volume's thread. An instance serves exactly one epoch. After it has
 * stepped down it does nothing, and its epoch is never used again (protocol.md, hazard H13).
 */
public final class VolumeCoordinator {

    /** The longest data record: one page. */
    private static final int RECORD_BLOCKS = Blocks.PER_PAGE;

    /** Longest run of zeros in one record, 256 MiB. */
    private static final int ZERO_BLOCKS = 256 * Blocks.PER_PAGE;

    /** How long the volume must be unchanged to count as idle. Its next write then costs a sync. */
    private static final long IDLE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Layout layout;
    private final CoordinatorPort port;
    private final List<ExtentCoordinator> extents = new ArrayList<>();
    private final Map<MirrorId, ExtentCoordinator> byMirror = new HashMap<>();
    private final Map<ExtentId, ExtentCoordinator> byExtent = new LinkedHashMap<>();
    private final Set<ServerId> linked = new LinkedHashSet<>();
    private final ServerId self;
    private final Timing timing;
    private final CopyBudget budget;
    private final long epoch;
    private final long sessionNumberBase;
    private final long sizeBytes;
    private final LossReport losses;
    private final MinimumCopies minimumCopies;
    private final MirrorLabels labels;
    private final SnapshotTaker snapshots;
    private final List<Runnable> unconfirmed = new ArrayList<>();
    private boolean serving;
    private boolean resigned;

    /**
     * The index of the extent whose mirrors were polled last. The volume polls its extents in
     * rotation.
     */
    private int turn;

    private long probedAt;

    /** The index of the extent that is the first to get the copy budget at the next tick. */
    private int nextToCopy;

    /** Whether a change was submitted since the last tick. */
    private boolean changed = true;

    private long changedAt;

    /**
     * Starts the takeover.
     *
     * @param cluster the cluster id for the mirrors' labels
     * @param epoch the granted epoch, which must not have been used before
     * @param view the rows that came with the grant
     * @param self this server, whose mirrors are preferred for reads
     * @param origin the source of unwritten blocks, if the volume is a clone
     */
    public VolumeCoordinator(
            ClusterId cluster,
            long epoch,
            VolumeView view,
            ServerId self,
            Timing timing,
            CopyBudget budget,
            CoordinatorPort port,
            Optional<BlockSource> origin) {
        this.epoch = epoch;
        this.port = port;
        this.timing = timing;
        this.budget = budget;
        this.probedAt = port.now();
        this.labels = new MirrorLabels(view);
        VolumeRow volume = view.volume();
        sessionNumberBase = SessionNumber.before(volume.lease().holder());
        sizeBytes = volume.sizeBytes();
        losses = new LossReport(port, volume.publications());
        minimumCopies = new MinimumCopies(volume.policy().minCopies());
        layout = new Layout(volume.extentBytes());
        this.self = self;
        for (ExtentRow row : view.extents()) {
            MirrorLabel label =
                    new MirrorLabel(
                            cluster,
                            volume.id(),
                            volume.nameOnDevices(),
                            volume.sizeBytes(),
                            row.id(),
                            row.index(),
                            layout.blocksOf(row.index(), volume.sizeBytes()),
                            volume.policy().key(),
                            labels.lineage(row.index()));
            List<MirrorSession> sessions =
                    row.mirrors().stream().map(mirror -> session(view, mirror)).toList();
            ExtentState state =
                    new ExtentState(
                            label,
                            epoch,
                            row,
                            sessions,
                            volume.policy(),
                            minimumCopies,
                            timing,
                            port);
            ExtentCoordinator extent =
                    new ExtentCoordinator(
                            state, budget, origin, layout.firstOf(row.index()), this::resign);
            extents.add(extent);
            labels.add(state);
            byExtent.put(row.id(), extent);
            row.mirrors().forEach(mirror -> byMirror.put(mirror, extent));
        }
        snapshots = new SnapshotTaker(volume.id(), epoch, extents, this::flushExtents, port);
        snapshots.planned(view.snapshots());
    }

    private MirrorSession session(VolumeView view, MirrorId mirror) {
        LocationRow location = Objects.requireNonNull(view.locations().get(mirror));
        boolean local = location.server().equals(self);
        MirrorSession session =
                new MirrorSession(
                        location, local, alive(view, location), sessionNumberBase, port.now());
        if (linked.contains(location.server())) {
            session.link(true, port.now());
        }
        return session;
    }

    private static boolean alive(VolumeView view, LocationRow location) {
        ServerRow server = view.servers().get(location.server());
        return server != null && server.state() == ServerState.ALIVE;
    }

    /** Returns the epoch of its lease. */
    public long epoch() {
        return epoch;
    }

    /** Returns the servers to which it needs links: those of the extents' current mirrors. */
    public Set<ServerId> servers() {
        Set<ServerId> servers = new LinkedHashSet<>();
        extents.forEach(extent -> extent.servers().forEach(servers::add));
        return servers;
    }

    /** Whether the mirror belongs to one of the extents, as far as this coordinator knows. */
    public boolean knows(MirrorId mirror) {
        return byMirror.containsKey(mirror);
    }

    /** Returns the check that clients' changes must pass. {@link #flush} applies it itself. */
    public MinimumCopies minimumCopies() {
        return minimumCopies;
    }

    // ---- requests ----

    /** Reads {@code count} blocks of the volume. */
    public void read(long first, int count, Reply<Payload> reply) {
        ScatterGather.blocks(
                layout.split(first, count, RECORD_BLOCKS),
                count,
                (piece, part) -> extent(piece).read(piece.range(), part),
                reply);
    }

    /** Reads blocks of one page for the copy of the origin. */
    void readInBackground(long first, int count, Reply<Payload> reply) {
        Layout.Piece piece = layout.firstPiece(first, count);
        extent(piece).readInBackground(piece.range(), reply);
    }

    /** Writes whole blocks of the volume. */
    public void write(long first, Payload payload, boolean fua, Reply<Done> reply) {
        changed = true;
        List<Layout.Piece> pieces = layout.split(first, payload.blocks(), RECORD_BLOCKS);
        Together<Done> all =
                new Together<>(pieces.size(), Done.DONE, fua ? thenFlush(pieces, reply) : reply);
        for (Layout.Piece piece : pieces) {
            Payload part = payload.slice((int) piece.at(), piece.range().count());
            extent(piece).write(new Change.Data(piece.range(), part), all.part());
        }
    }

    /**
     * Zeros whole blocks of the volume. A trim of an extent that was never written needs no record.
     */
    public void zero(long first, long count, boolean trim, boolean fua, Reply<Done> reply) {
        changed = true;
        List<Layout.Piece> pieces = new ArrayList<>();
        for (Layout.Piece whole : layout.split(first, count, Integer.MAX_VALUE)) {
            if (!trim || !extent(whole).blank()) {
                pieces.addAll(layout.split(first + whole.at(), whole.range().count(), ZERO_BLOCKS));
            }
        }
        if (pieces.isEmpty()) {
            confirm(() -> reply.done(Done.DONE)); // as the commit of any record would
            return;
        }
        Together<Done> all =
                new Together<>(pieces.size(), Done.DONE, fua ? thenFlush(pieces, reply) : reply);
        for (Layout.Piece piece : pieces) {
            extent(piece).write(new Change.Zero(piece.range(), trim), all.part());
        }
    }

    /** Whether these blocks lie in extents that are known to be unwritten. */
    boolean blank(long first, long count) {
        return layout.split(first, count, Integer.MAX_VALUE).stream()
                .allMatch(piece -> extent(piece).blank());
    }

    /**
     * Returns the block status of at least the first of {@code count} blocks, within one extent.
     */
    void runs(long first, int count, Reply<BlockRuns> reply) {
        Layout.Piece piece = layout.firstPiece(first, count);
        extent(piece).survey(piece.range(), reply);
    }

    /** Like {@link #runs}, but reports the blocks that the clone has changed as holes. */
    void findInherited(long first, int count, Reply<BlockRuns> reply) {
        runs(first, count, Reply.then(found -> reply.done(onlyInherited(first, found)), reply));
    }

    private BlockRuns onlyInherited(long first, BlockRuns status) {
        Layout.Piece piece = layout.firstPiece(first, status.blocks());
        return status.combine(
                extent(piece).inherited(piece.range()),
                (kind, own) -> own == PageImage.ABSENT ? kind : PageImage.HOLE);
    }

    /**
     * Returns the inherited blocks of a range of at most two pages, relative to its first block.
     */
    BitSet inherited(long first, int count) {
        BitSet found = new BitSet(count);
        for (Layout.Piece piece : layout.split(first, count, count)) {
            for (BlockRuns.Run run :
                    extent(piece).inherited(piece.range()).only(PageImage.ABSENT)) {
                found.set((int) piece.at() + run.first(), (int) piece.at() + run.end());
            }
        }
        return found;
    }

    /** Replies once all earlier changes of a range have committed. */
    void awaitCommits(long first, int count, Reply<Done> reply) {
        List<Layout.Piece> pieces = layout.split(first, count, count);
        Together<Done> all = new Together<>(pieces.size(), Done.DONE, reply);
        pieces.forEach(piece -> extent(piece).awaitCommits(piece.range(), all.part()));
    }

    /** The least free space of any device that holds a required mirror. */
    long freeBytes() {
        return extents.stream().mapToLong(ExtentCoordinator::freeBytes).min().orElse(0);
    }

    long freeBytes(int extent) {
        return extents.get(extent).freeBytes();
    }

    Layout layout() {
        return layout;
    }

    /** Keeps all mirrors in sync, even slow ones, until {@link #standsAlone}. */
    public void flattenBegins() {
        extents.forEach(ExtentCoordinator::flattenBegins);
    }

    /** Ends inheritance: all inherited blocks have been copied, and the origin may be deleted. */
    public void standsAlone() {
        extents.forEach(ExtentCoordinator::standsAlone);
        labels.originCopied();
    }

    /** Flushes every extent on behalf of a client (P4, H18). */
    public void flush(Reply<Done> reply) {
        if (minimumCopies.refuses(reply)) {
            return;
        }
        flushExtents(
                minimumCopies.checked(
                        Reply.then(
                                done -> {
                                    losses.flushed();
                                    reply.done(done);
                                },
                                reply)));
    }

    /**
     * Flushes the volume without counting as a client's flush for the reporting of lost writes
     * (P5). Extents without unflushed changes are skipped and stay idle. That would be wrong if a
     * newer coordinator had written to them, but a reply from any one extent's mirrors, or its
     * valid read leases, show that there is no newer coordinator.
     */
    void flushExtents(Reply<Done> reply) {
        List<ExtentCoordinator> dirty = new ArrayList<>();
        for (ExtentCoordinator extent : extents) {
            if (extent.needsFlush()) {
                dirty.add(extent);
            }
        }
        if (dirty.isEmpty()) {
            confirm(() -> reply.done(Done.DONE));
        } else {
            flushAll(dirty, reply);
        }
    }

    private static void flushAll(Collection<ExtentCoordinator> some, Reply<Done> reply) {
        Together<Done> all = new Together<>(some.size(), Done.DONE, reply);
        some.forEach(extent -> extent.flush(all.part()));
    }

    /**
     * Runs {@code action} once it is certain that no newer coordinator was serving the volume when
     * this method was called. Valid read leases on any one extent are enough (P2), because a new
     * coordinator serves only after it has taken over all extents.
     */
    public void confirm(Runnable action) {
        unconfirmed.add(action);
        confirmIfCertain();
    }

    private void confirmIfCertain() {
        if (unconfirmed.isEmpty() || resigned) {
            return;
        }
        if (extents.stream().anyMatch(ExtentCoordinator::hasReadLeases)) {
            List<Runnable> certain = List.copyOf(unconfirmed);
            unconfirmed.clear();
            certain.forEach(Runnable::run);
        } else {
            nextInTurn().use(); // rotate: some extents may have no mirrors left
        }
    }

    private ExtentCoordinator nextInTurn() {
        turn = (turn + 1) % extents.size();
        return extents.get(turn);
    }

    /** Returns a reply that flushes the extents of a range, as FUA does, and then answers. */
    Reply<Done> thenFlush(long first, int count, Reply<Done> reply) {
        return thenFlush(layout.split(first, count, Integer.MAX_VALUE), reply);
    }

    private Reply<Done> thenFlush(List<Layout.Piece> pieces, Reply<Done> reply) {
        return Reply.then(
                _ -> {
                    Set<ExtentCoordinator> touched = new LinkedHashSet<>();
                    pieces.forEach(piece -> touched.add(extent(piece)));
                    flushAll(touched, reply);
                },
                reply);
    }

    private ExtentCoordinator extent(Layout.Piece piece) {
        return extents.get(piece.extent());
    }

    // ---- incoming events ----

    /** The link to a server came up or went down. The local server counts as always linked. */
    public void link(ServerId server, boolean up) {
        if (up) {
            linked.add(server);
        } else {
            linked.remove(server);
        }
        extents.forEach(extent -> extent.link(server, up));
    }

    /** Handles a mirror's reply. */
    public void received(FromMirror message) {
        ExtentCoordinator extent = byMirror.get(message.mirror());
        if (extent != null) {
            extent.received(message);
            serveIfReady();
            if (!unconfirmed.isEmpty() && extent.hasReadLeases()) {
                confirmIfCertain();
            }
        }
    }

    /**
     * Applies freshly read rows, which may add or retire mirrors and plan snapshots. Rows that were
     * read under an earlier epoch are ignored.
     */
    public void replanned(VolumeView view) {
        long leased = view.volume().lease().epoch();
        if (leased > epoch) {
            // Step down without waiting for a fence. The new lease holder may never send one, and
            // this coordinator would then keep serving but never move a mirror (H32).
            resign("the lease is under epoch " + leased);
        }
        if (leased == epoch && view.volume().sizeBytes() != sizeBytes) {
            // Mirrors learn a new size only from the fence of a new epoch.
            resign("the volume has grown to " + new ByteSize(view.volume().sizeBytes()));
        }
        if (resigned || leased != epoch) {
            return;
        }
        snapshots.planned(view.snapshots());
        labels.replanned(view);
        byMirror.entrySet().removeIf(entry -> !entry.getValue().knows(entry.getKey()));
        linked.retainAll(servers()); // the state of other links is not reported
        for (ExtentRow row : view.extents()) {
            ExtentCoordinator extent = byExtent.get(row.id());
            if (extent != null && !resigned) {
                List<MirrorSession> found = new ArrayList<>();
                for (MirrorId mirror : row.mirrors()) {
                    if (!extent.knows(mirror)) {
                        found.add(session(view, mirror));
                        byMirror.put(mirror, extent);
                    }
                }
                extent.replanned(row, found);
            }
        }
    }

    /**
     * Whether this server has no link to any in-sync mirror although one of their servers is alive.
     * Another server may then be able to serve the volume.
     *
     * @param view the current rows
     */
    public boolean cutOff(VolumeView view) {
        return extents.stream().allMatch(ExtentCoordinator::cutOff)
                && view.extents().stream()
                        .flatMap(row -> row.inSync().stream())
                        .map(mirror -> Objects.requireNonNull(view.locations().get(mirror)))
                        .anyMatch(location -> alive(view, location));
    }

    /** Whether the takeover needs nothing more from the mirrors. */
    public boolean awaitsOnlyMetadata() {
        return extents.stream().allMatch(ExtentCoordinator::hasProposedActivation);
    }

    /** Whether an extent keeps its mirrors on other servers, because this one may be at fault. */
    public boolean suspectsOwnLink() {
        return extents.stream().anyMatch(ExtentCoordinator::suspectsOwnLink);
    }

    /** Lets the extents remove all mirrors on other servers, if they do not answer. */
    public void trustOwnLink() {
        extents.forEach(ExtentCoordinator::trustOwnLink);
    }

    /**
     * Whether {@link #replanned} should be called periodically, because snapshots are planned or
     * mirrors are moving or missing.
     */
    public boolean unsettled() {
        return takingSnapshots() || extents.stream().anyMatch(ExtentCoordinator::unsettled);
    }

    /** Handles the metadata group's answer to a proposal. */
    public void changed(Command.MemberChange change, Answer.MemberResult result) {
        ExtentCoordinator extent = byExtent.get(change.extent());
        if (extent != null) {
            extent.changed(change, result);
            serveIfReady();
        }
    }

    /** Handles timeouts and renewals. Call it about every 25 ms. */
    public void tick() {
        tickExtents();
        serveIfReady();
        if (port.now() - probedAt >= timing.probeEvery()) {
            probedAt = port.now();
            nextInTurn().probe(); // a deleted mirror does not announce itself
        }
        confirmIfCertain();
        if (serving && !resigned) {
            losses.tick(this::rows, epoch);
            snapshots.take();
            labels.tick();
        }
        if (changed) {
            changed = false;
            changedAt = port.now();
        } else if (port.now() - changedAt >= IDLE_NANOS) {
            reportIdleExtents();
        }
    }

    /**
     * Begins after the extent that copied last, so that one whose copies fail cannot use up the
     * budget of the others.
     */
    private void tickExtents() {
        int first = nextToCopy;
        for (int i = 0; i < extents.size(); i++) {
            int index = (first + i) % extents.size();
            if (!extents.get(index).quiescent()) {
                long charges = budget.charges();
                extents.get(index).tick();
                if (budget.charges() != charges) {
                    nextToCopy = index + 1;
                }
            }
        }
    }

    /**
     * Reports the flushed extents as idle, so that a power failure causes no error for them (P5).
     */
    public void reportIdleExtents() {
        if (serving && !resigned) {
            extents.forEach(ExtentCoordinator::reportIfIdle);
        }
    }

    /** Whether ticks may be delayed until the next message is sent or received. */
    public boolean quiescent() {
        return serving
                && unconfirmed.isEmpty()
                && !snapshots.inFlight()
                && extents.stream().allMatch(ExtentCoordinator::quiescent);
    }

    private List<ExtentRow> rows() {
        return extents.stream().map(ExtentCoordinator::row).toList();
    }

    private void serveIfReady() {
        if (!serving && !resigned && extents.stream().allMatch(ExtentCoordinator::active)) {
            serving = true;
            losses.begin(rows());
            snapshots.take();
            port.serving();
        }
    }

    /**
     * Steps down with all extents. May be called at any time; only the first call has an effect.
     */
    public void resign(String why) {
        if (!resigned) {
            resigned = true;
            try {
                extents.forEach(extent -> extent.stepDown(why));
            } finally {
                extents.forEach(ExtentCoordinator::releasePermits);
                port.resigned(why); // even if notifying the mirrors throws
            }
        }
    }

    /** Retries a snapshot whose report the metadata group has rejected. */
    public void notTaken(Command.SnapshotTaken snapshot) {
        snapshots.takeAgain(snapshot.snapshot());
    }

    /**
     * Called when all volumes of a group snapshot have reached the stage that this one reported.
     */
    public void advanced(Command.AdvanceSnapshot step) {
        if (!resigned) {
            snapshots.advanced(step);
        }
    }

    /** Called when a group snapshot was aborted. */
    public void givenUp(Command.AdvanceSnapshot step) {
        if (!resigned) {
            snapshots.over(step.snapshot());
        }
    }

    /** Whether a snapshot is planned and not yet recorded as taken. */
    public boolean takingSnapshots() {
        return snapshots.inFlight();
    }

    /** Whether a resync is unfinished, even if it waits for its turn and takes no bandwidth. */
    public boolean awaitsResync() {
        return extents.stream().anyMatch(ExtentCoordinator::awaitsResync);
    }

    /** Whether a mirror is being resynced or retired. */
    public boolean resyncing() {
        for (ExtentCoordinator extent : extents) {
            if (!extent.quiescent() && extent.resyncing()) {
                return true;
            }
        }
        return false;
    }

    /** Whether a resync, a repair or a retirement may have blocks to copy or to read. */
    public boolean needsCopyBandwidth() {
        for (ExtentCoordinator extent : extents) {
            if (!extent.quiescent() && extent.needsCopyBandwidth()) {
                return true;
            }
        }
        return false;
    }

    /**
     * The state of one extent, for status output and the simulator's checkers.
     *
     * @param row the extent's last known metadata row
     * @param active whether the extent serves requests
     * @param required the mirrors that must acknowledge every write
     * @param promised whether the read leases of all required mirrors are valid now
     * @param committed the sequence number up to which all required mirrors have every change
     */
    public record ExtentStatus(
            ExtentRow row,
            boolean active,
            List<MirrorId> required,
            boolean promised,
            long committed) {}

    /** Returns the volume's current redundancy and replication lag. */
    public Redundancy redundancy() {
        int inSync = Integer.MAX_VALUE;
        int missing = 0;
        long blocksToCopy = 0;
        Map<ServerId, Long> lags = new HashMap<>();
        for (ExtentCoordinator extent : extents) {
            inSync = Math.min(inSync, extent.row().inSync().size());
            missing += Math.max(0, extent.mirrorsWanted() - extent.row().staying());
            blocksToCopy += extent.blocksToCopy();
            extent.lags((server, nanos) -> lags.merge(server, nanos, Math::max));
        }
        return new Redundancy(
                extents.getFirst().mirrorsWanted(), inSync, missing, blocksToCopy, lags);
    }

    /** Returns the first block of each extent that a resync needs and no member could read. */
    public LongStream unreadableBlocks() {
        return extents.stream()
                .flatMapToLong(extent ->
                        extent.unreadableBlock().stream()
                                .map(block -> layout.firstOf(extent.row().index()) + block));
    }

    /** Returns the state of every extent. */
    public List<ExtentStatus> status() {
        return extents.stream().map(ExtentCoordinator::status).toList();
    }

    /**
     * Returns the sum of the last sequence numbers that the extents have assigned in or before this
     * epoch.
     */
    public long lastSeqs() {
        return extents.stream().mapToLong(ExtentCoordinator::lastSeq).sum();
    }
}
