package io.ashlar.dataplane.server.probe;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.Endpoint;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerConnector;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.dataplane.net.PeerTarget;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ProbeWindows;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Probes a server's neighbours and its own processors. It has an event loop of its own, and the
 * neighbours answer from their accepting threads, so that volume I/O delays neither side.
 */
public final class Prober implements AutoCloseable {

    private static final long TICK_NANOS = Duration.ofMillis(250).toNanos();

    /** A server probes this many on each side of it, in the cyclic order of their names. */
    private static final int NEIGHBOURS_PER_SIDE = 2;

    private static final int PROBE_BLOCKS = ProbeReport.PROBE_BYTES / Blocks.SIZE;

    /** A write outside any session, to a mirror that cannot exist. Every release discards it. */
    private static final ToMirror LARGE_MESSAGE =
            new ToMirror(
                    new MirrorId(Long.MAX_VALUE),
                    0,
                    0,
                    new MirrorRequest.Write(
                            new JournalRecord.Write(
                                    new Position(1, 1),
                                    new Change.Data(
                                            new BlockRange(0, PROBE_BLOCKS),
                                            Payload.zeros(PROBE_BLOCKS)),
                                    0)));

    private final Endpoint endpoint;
    private final Supplier<List<ServerRow>> servers;
    private final Consumer<ServerId> onBreak;
    private final EventLoopGroup loops = Transport.best().plainLoops(1);
    private final EventLoop loop = loops.next();
    private final Map<ServerId, Neighbour> neighbours = new TreeMap<>();
    private final LoadHistory load = new LoadHistory();
    private final RunQueueWait runQueue = new RunQueueWait(Path.of("/proc/self/task"));
    private List<ServerRow> rows = List.of();
    private Totals atWindowStart;
    private volatile ProbeReport report = ProbeReport.NONE;

    private record Totals(long nanos, long cpuNanos, long bytes) {}

    /**
     * Starts probing.
     *
     * @param servers supplies the servers table, without blocking
     * @param onBreak is told of each neighbour whose connection breaks
     */
    public Prober(
            Endpoint endpoint, Supplier<List<ServerRow>> servers, Consumer<ServerId> onBreak) {
        this.endpoint = endpoint;
        this.servers = servers;
        this.onBreak = onBreak;
        atWindowStart = totals(endpoint);
        scheduleTick();
    }

    /** Returns the latest results. Thread-safe. */
    public ProbeReport report() {
        return report;
    }

    private void scheduleTick() {
        long due = System.nanoTime() + TICK_NANOS;
        var _ = loop.schedule(() -> tick(due), TICK_NANOS, TimeUnit.NANOSECONDS);
    }

    private void tick(long due) {
        long now = System.nanoTime();
        load.timerRan(now - due);
        try {
            boolean windowEnds = now - atWindowStart.nanos >= ProbeWindows.LENGTH.toNanos();
            if (windowEnds) {
                endWindow();
            }
            List<ServerRow> latest = servers.get();
            if (windowEnds || !latest.equals(rows)) {
                rows = latest;
                chooseNeighbours();
            }
            report = load.report(neighbours.values().stream().map(Neighbour::report).toList());
        } finally {
            scheduleTick();
        }
    }

    private void endWindow() {
        Totals now = totals(endpoint);
        load.endWindow(
                now.nanos - atWindowStart.nanos,
                now.cpuNanos - atWindowStart.cpuNanos,
                runQueue.takeMeanNanos(),
                now.bytes - atWindowStart.bytes);
        atWindowStart = now;
        neighbours.values().forEach(neighbour -> neighbour.history.endWindow());
    }

    private static Totals totals(Endpoint endpoint) {
        return new Totals(
                System.nanoTime(),
                ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos(),
                endpoint.metrics().transferredBytes());
    }

    private void chooseNeighbours() {
        List<ServerRow> ring =
                rows.stream()
                        .filter(this::mayRun)
                        .sorted(Comparator.comparing(ServerRow::id))
                        .toList();
        int self = ring.stream().map(ServerRow::id).toList().indexOf(endpoint.self().server());
        Map<ServerId, ServerRow> chosen = new HashMap<>();
        for (int step = -NEIGHBOURS_PER_SIDE; self >= 0 && step <= NEIGHBOURS_PER_SIDE; step++) {
            ServerRow row = ring.get(Math.floorMod(self + step, ring.size()));
            chosen.put(row.id(), row);
        }
        chosen.remove(endpoint.self().server());
        for (Neighbour neighbour : List.copyOf(neighbours.values())) {
            ServerRow row = chosen.get(neighbour.row.id());
            if (row == null || !neighbour.isProcessOf(row)) {
                neighbours.remove(neighbour.row.id());
                neighbour.close();
            }
        }
        chosen.forEach((id, row) -> neighbours.computeIfAbsent(id, _ -> new Neighbour(row)));
    }

    /** A faulty link can cost a server its session, although it still answers small probes. */
    private boolean mayRun(ServerRow row) {
        Neighbour known = neighbours.get(row.id());
        return row.state() == ServerState.ALIVE
                || row.id().equals(endpoint.self().server())
                || (known != null && known.history.hasAnswered());
    }

    /** Stops the loop, which closes the connections. */
    @Override
    public void close() {
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** The connection to one process. */
    private final class Neighbour implements LinkHandler<ToPeer, FromPeer> {

        private final ServerRow row;
        private final LinkHistory history = new LinkHistory();
        private final PeerConnector connector;
        private boolean closed;

        Neighbour(ServerRow row) {
            this.row = row;
            connector =
                    new PeerConnector(
                            loop,
                            endpoint,
                            new PeerTarget(row.id(), row.peerAddress(), PeerTarget.PROBE),
                            this);
            connector.start();
        }

        boolean isProcessOf(ServerRow other) {
            return other.nonce() == row.nonce() && other.peerAddress().equals(row.peerAddress());
        }

        ProbeReport.Link report() {
            return history.report(row.id(), row.nonce());
        }

        void close() {
            closed = true;
            connector.close();
        }

        @Override
        public void pinging(PeerLink<ToPeer> link) {
            if (history.pinging(System.nanoTime(), link.retransmissions())) {
                link.send(LARGE_MESSAGE);
            }
        }

        @Override
        public void ponged(PeerLink<ToPeer> link) {
            history.ponged(System.nanoTime(), link.retransmissions());
        }

        @Override
        public void down(PeerLink<ToPeer> link, String reason) {
            if (!closed) {
                history.broke();
                onBreak.accept(row.id());
            }
        }

        @Override
        public void up(PeerLink<ToPeer> link) {}

        @Override
        public void received(PeerLink<ToPeer> link, FromPeer message) {}
    }
}
