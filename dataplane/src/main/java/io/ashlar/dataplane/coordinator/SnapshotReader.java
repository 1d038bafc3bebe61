package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one snapshot from any mirror that has it, without a lease or a coordinator. Snapshot data
 * never changes. The metadata records the point in the write history at which the snapshot was
 * taken. Any mirror that holds the snapshot at exactly that point returns the correct data, even if
 * that mirror is out of sync now. Runs on one thread and is deterministic.
 */
public final class SnapshotReader implements BlockSource {

    /** Gives the reader access to the clock, the network and the metadata. */
    public interface Port {

        /** The monotonic clock, in nanoseconds. */
        long now();

        /** Whether the link to a server is up. If not, starts connecting. */
        boolean linked(ServerId server);

        /** Sends to a mirror. The message is dropped if the link is down. */
        void send(ServerId server, ToMirror message);

        /** Requests the volume's current rows, which are delivered to {@link #view}. */
        void refresh();

        /** Whether the metadata group has marked a device as slow. */
        default boolean slow(DeviceId device) {
            return false;
        }

        /** Whether reads should avoid a server. */
        default boolean impaired(ServerId server) {
            return false;
        }
    }

    /** After this long without a reply, the query is also sent to another mirror. */
    private static final long RETRY_AFTER = Duration.ofSeconds(1).toNanos();

    /** A query that no mirror answers is retried for this long. */
    private static final long TIMEOUT = Duration.ofSeconds(20).toNanos();

    /** A mirror that failed a query or was slow is queried last for this long. */
    private static final long AVOID_FOR = Duration.ofSeconds(10).toNanos();

    private final SnapshotRow snapshot;
    private final ServerId self;
    private final long number;
    private final Layout layout;
    private final Port port;
    private final Map<Long, Query> asked = new HashMap<>();

    /** The number of unanswered queries at each mirror. */
    private final Map<MirrorId, Integer> inFlight = new HashMap<>();

    /** The mirrors that are queried last, each with the time at which that ends. */
    private final Map<MirrorId, Long> avoided = new HashMap<>();

    private List<Query> waiting = new ArrayList<>();
    private VolumeView view;
    private boolean gone;
    private long nextId = 1;

    /**
     * A query for one block range of one extent. It asks for the data, for the block status, or for
     * the blocks that changed after a given sequence number.
     */
    private static final class Query {

        private final int extent;
        private final BlockRange range;
        private final @Nullable Reply<Payload> blocks;
        private final @Nullable Reply<BlockRuns> kinds;
        private final OptionalLong after;
        private final long since;
        private final Set<MirrorId> tried = new HashSet<>();
        private final Set<MirrorId> bad = new HashSet<>();
        private final Set<MirrorId> lacking = new HashSet<>();
        private String why = "no server that has a mirror can be reached";
        private boolean over;
        private long last;
        private long sentAt;
        private @Nullable MirrorId at;

        Query(
                int extent,
                BlockRange range,
                @Nullable Reply<Payload> blocks,
                @Nullable Reply<BlockRuns> kinds,
                OptionalLong after,
                long since) {
            this.extent = extent;
            this.range = range;
            this.blocks = blocks;
            this.kinds = kinds;
            this.after = after;
            this.since = since;
        }

        MirrorRequest request(long id, Cut cut) {
            if (blocks != null) {
                return new MirrorRequest.ReadAsOf(id, cut, range);
            }
            return new MirrorRequest.ListRuns(id, new RunQuery(range, Optional.of(cut), after));
        }
    }

    /**
     * Creates a reader.
     *
     * @param snapshot a snapshot that has been taken
     * @param self the local server, whose mirrors are preferred
     * @param number a number that distinguishes the replies for this reader from those for other
     *     readers on the same loop
     */
    public SnapshotReader(
            VolumeView view, SnapshotRow snapshot, ServerId self, long number, Port port) {
        this.view = view;
        this.snapshot = snapshot;
        this.self = self;
        this.number = number;
        this.layout = new Layout(view.volume().extentBytes());
        this.port = port;
    }

    @Override
    public void read(long first, int count, Reply<Payload> reply) {
        int withinSnapshot = withinSnapshot(first, count);
        if (withinSnapshot == 0) {
            reply.done(Payload.zeros(count));
            return;
        }
        ScatterGather.blocks(
                layout.split(first, withinSnapshot, Blocks.PER_PAGE),
                withinSnapshot,
                (piece, part) -> readBlocks(piece.extent(), piece.range(), part),
                withinSnapshot == count
                        ? reply
                        : Reply.then(found -> reply.done(found.extended(count)), reply));
    }

    private void readBlocks(int extent, BlockRange range, Reply<Payload> reply) {
        ask(new Query(extent, range, reply, null, OptionalLong.empty(), port.now()));
    }

    @Override
    public void survey(long first, int count, Reply<byte[]> reply) {
        RunSource.kinds(this::runs, first, count, reply);
    }

    @Override
    public void runs(long first, int count, Reply<BlockRuns> reply) {
        firstPiece(first, count, piece -> kinds(piece, OptionalLong.empty(), reply), reply);
    }

    /**
     * Returns the runs of a byte range that changed since an earlier snapshot. The runs begin at
     * the start of the range, but may not reach its end. Only block maps are read, not data.
     *
     * @param shown the snapshot's full content, including inherited blocks
     */
    public void changes(
            SnapshotMark since,
            BlockSource shown,
            long offset,
            long length,
            Reply<List<Allocation>> reply) {
        ChangedSince changed = new ChangedSince(view, snapshot, since);
        BlockStatusScan.begin(
                (first, count, kinds) ->
                        firstPiece(
                                first,
                                count,
                                piece -> changes(changed, shown, first, piece, kinds),
                                kinds),
                offset,
                length,
                reply);
    }

    /**
     * Finds the changes in one piece. If every block of its extent counts as changed, the
     * snapshot's block status is used as the result.
     */
    private void changes(
            ChangedSince changed,
            BlockSource shown,
            long first,
            Layout.Piece piece,
            Reply<BlockRuns> reply) {
        OptionalLong after = changed.after(piece.extent());
        Reply<BlockRuns> told =
                Reply.then(kinds -> reply.done(ChangedSince.changes(after, kinds)), reply);
        if (after.isPresent()) {
            kinds(piece, after, told);
        } else {
            shown.runs(first, piece.range().count(), told);
        }
    }

    private void kinds(Layout.Piece piece, OptionalLong after, Reply<BlockRuns> reply) {
        ask(new Query(piece.extent(), piece.range(), null, reply, after, port.now()));
    }

    /** Queries the first extent of a range. Blocks beyond the snapshot's size are holes. */
    private void firstPiece(
            long first, int count, Consumer<Layout.Piece> query, Reply<BlockRuns> reply) {
        int withinSnapshot = withinSnapshot(first, count);
        if (withinSnapshot == 0) {
            reply.done(BlockRuns.of(PageImage.HOLE, count));
        } else {
            query.accept(layout.firstPiece(first, withinSnapshot));
        }
    }

    /** Returns how many blocks of a range lie within the snapshot's size. */
    private int withinSnapshot(long first, int count) {
        return Math.clamp(Blocks.covering(snapshot.sizeBytes()) - first, 0, count);
    }

    private void ask(Query query) {
        if (query.over) {
            return;
        }
        uncount(query);
        ExtentRow extent = view.extents().get(query.extent);
        if (query.blocks != null && query.range.count() > 1 && damagedOnAllInSync(query, extent)) {
            end(query);
            ScatterGather.inHalves(
                    query.range,
                    (half, reply) -> readBlocks(query.extent, half, reply),
                    query.blocks);
            return;
        }
        if (query.bad.containsAll(extent.mirrors())) {
            if (query.kinds != null && snapshot.origin().isEmpty()) {
                // The first map page is damaged. Reads will report the lost blocks.
                int inPage = Blocks.PER_PAGE - (int) (query.range.first() % Blocks.PER_PAGE);
                end(query);
                query.kinds.done(
                        BlockRuns.of(PageImage.DATA, Math.min(inPage, query.range.count())));
                return;
            }
            fail(query, ErrorCode.CORRUPT, "snapshot " + name() + ": " + query.why);
            return;
        }
        Optional<LocationRow> source =
                extent.mirrors().stream()
                        .map(mirror -> Objects.requireNonNull(view.locations().get(mirror)))
                        .filter(at -> !query.tried.contains(at.mirror()))
                        .filter(at -> port.linked(at.server()))
                        .min(preference(extent, query));
        if (source.isEmpty()) {
            waiting.add(query);
            return;
        }
        long id = nextId++;
        query.at = source.get().mirror();
        inFlight.merge(source.get().mirror(), 1, Integer::sum);
        query.last = id;
        query.sentAt = port.now();
        query.tried.add(source.get().mirror());
        query.lacking.remove(source.get().mirror());
        asked.put(id, query);
        MirrorRequest request = query.request(id, cut(query.extent));
        port.send(source.get().server(), new ToMirror(source.get().mirror(), 0, number, request));
    }

    /** Other mirrors are not awaited, because they may be down or lack the snapshot. */
    private static boolean damagedOnAllInSync(Query query, ExtentRow extent) {
        return !query.bad.isEmpty() && query.bad.containsAll(extent.inSync());
    }

    /**
     * Orders the mirrors for a query. A slow device is the last of the in-sync ones. A local mirror
     * needs no network. Among the remote ones, the one with the fewest queries in flight is first.
     * Ties go to a mirror that depends on the page, so that all readers together spread over the
     * mirrors and each mirror caches different pages.
     */
    private Comparator<LocationRow> preference(ExtentRow extent, Query query) {
        List<MirrorId> mirrors = extent.mirrors();
        long page = query.range.first() / Blocks.PER_PAGE;
        return Comparator.comparing((LocationRow at) -> avoided.containsKey(at.mirror()))
                .thenComparing(at -> !extent.inSync().contains(at.mirror()))
                .thenComparing(at -> port.slow(at.device()) || port.impaired(at.server()))
                .thenComparing(at -> !at.server().equals(self))
                .thenComparingInt(at -> inFlight.getOrDefault(at.mirror(), 0))
                .thenComparingInt(
                        at -> Math.floorMod(mirrors.indexOf(at.mirror()) - page, mirrors.size()));
    }

    /** Stops counting a query as in flight at the mirror that was last asked for it. */
    private void uncount(Query query) {
        MirrorId at = query.at;
        if (at != null) {
            inFlight.computeIfPresent(at, (_, count) -> count == 1 ? null : count - 1);
            query.at = null;
        }
    }

    /** Queries a mirror last for a while, and rereads the rows, because it may have been moved. */
    private void avoid(MirrorId mirror) {
        if (avoided.put(mirror, port.now() + AVOID_FOR) == null) {
            port.refresh();
        }
    }

    private Cut cut(int extent) {
        ExtentCut place = snapshot.cuts().get(extent);
        return new Cut(snapshot.id(), new Position(place.epoch(), place.seq()));
    }

    /** Handles a mirror's reply. */
    public void received(FromMirror message) {
        switch (message.reply()) {
            case MirrorReply.Blocks(long id, Payload payload) -> {
                if (payload.firstCorrupt() >= 0) {
                    absent(message.mirror(), id, ErrorCode.IO, "the data was corrupted in transit");
                    return;
                }
                Query query = answered(id);
                if (query != null && query.blocks != null) {
                    query.blocks.done(payload);
                }
            }
            case MirrorReply.Runs(long id, BlockRuns runs) -> answerStatus(id, runs);
            case MirrorReply.Absent(long id, ErrorCode code, String why) ->
                    absent(message.mirror(), id, code, why);
            case MirrorReply.Failed failed -> {
                avoid(message.mirror());
                elsewhere(message.mirror(), failed.message());
            }
            default -> {} // no other request is ever sent
        }
    }

    private void answerStatus(long id, BlockRuns runs) {
        Query query = answered(id);
        if (query != null && query.kinds != null) {
            query.kinds.done(runs);
        }
    }

    private void absent(MirrorId mirror, long id, ErrorCode code, String why) {
        Query query = asked.remove(id);
        if (query == null) {
            return;
        }
        query.why = why;
        if (code == ErrorCode.CORRUPT) {
            query.bad.add(mirror);
        } else if (code == ErrorCode.NOT_FOUND) {
            query.lacking.add(mirror);
            avoid(mirror);
        }
        if (query.last == id) {
            ask(query);
        }
    }

    /** The first reply completes a query. Replies from other mirrors are then ignored. */
    private @Nullable Query answered(long id) {
        Query query = asked.get(id);
        if (query != null) {
            end(query);
        }
        return query;
    }

    private void fail(Query query, ErrorCode code, String message) {
        if (query.over) {
            return;
        }
        end(query);
        if (query.blocks != null) {
            query.blocks.failed(code, message);
        } else if (query.kinds != null) {
            query.kinds.failed(code, message);
        }
    }

    /**
     * Marks a query as finished. Call it before answering the query, so that late replies from
     * mirrors are discarded.
     */
    private void end(Query query) {
        query.over = true;
        uncount(query);
        asked.values().removeIf(other -> other == query);
        waiting.remove(query);
    }

    /** Sends all queries of an unavailable mirror to other mirrors. */
    private void elsewhere(MirrorId mirror, String why) {
        for (Map.Entry<Long, Query> entry : List.copyOf(asked.entrySet())) {
            if (mirror.equals(entry.getValue().at) && entry.getValue().last == entry.getKey()) {
                asked.remove(entry.getKey());
                entry.getValue().why = why;
                ask(entry.getValue());
            }
        }
    }

    /** The link to a server came up or went down. */
    public void linked(ServerId server, boolean up) {
        if (!up) {
            view.locations().values().stream()
                    .filter(at -> at.server().equals(server))
                    .forEach(at -> elsewhere(at.mirror(), "the link to " + server + " is down"));
        }
        proceed();
    }

    /** Updates the volume's rows; empty if the volume no longer exists. */
    public void view(Optional<VolumeView> now) {
        gone = now.filter(v -> v.snapshots().stream().anyMatch(snapshot::sameAs)).isEmpty();
        now.ifPresent(v -> view = v);
        proceed();
    }

    /** Whether the snapshot was deleted. */
    public boolean gone() {
        return gone;
    }

    /** Whether no query is in flight or waiting to be sent. */
    public boolean idle() {
        return asked.isEmpty() && waiting.isEmpty();
    }

    /** Handles timeouts and retries. Call it about every 100 ms while it is not {@link #idle}. */
    public void tick() {
        long now = port.now();
        avoided.values().removeIf(until -> now - until >= 0);
        for (Map.Entry<Long, Query> entry : List.copyOf(asked.entrySet())) {
            Query query = entry.getValue();
            if (query.last == entry.getKey() && now - query.sentAt > RETRY_AFTER) {
                query.last = 0; // it may still answer
                query.why = "mirror " + query.at + " does not answer";
                Optional.ofNullable(query.at).ifPresent(this::avoid);
                ask(query);
            }
        }
        if (!waiting.isEmpty()) {
            port.refresh();
            waiting.forEach(query -> query.tried.clear());
            proceed();
        }
    }

    private void proceed() {
        List<Query> again = waiting;
        waiting = new ArrayList<>();
        for (Query query : again) {
            if (gone) {
                fail(query, ErrorCode.NOT_FOUND, "snapshot " + name() + " was deleted");
            } else if (port.now() - query.since > TIMEOUT) {
                boolean lost =
                        query.lacking.containsAll(view.extents().get(query.extent).mirrors());
                fail(
                        query,
                        lost ? ErrorCode.CORRUPT : ErrorCode.UNAVAILABLE,
                        "snapshot " + name() + " cannot be read: " + query.why);
            } else {
                ask(query);
            }
        }
    }

    private String name() {
        return "'" + view.volume().name() + "@" + snapshot.name() + "'";
    }
}
