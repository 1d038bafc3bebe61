package io.ashlar.dataplane.server.probe;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.net.Endpoint;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ProbeWindows;
import io.ashlar.metadata.model.ServerRow;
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
            neighbours.values().forEach(neighbour -> neighbour.tick(now));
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
        neighbours.values().forEach(Neighbour::endWindow);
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
            ServerRow row = chosen.get(neighbour.id());
            if (row == null || !neighbour.isProcessOf(row)) {
                neighbours.remove(neighbour.id());
                neighbour.close();
            }
        }
        chosen.forEach((id, row) ->
                neighbours.computeIfAbsent(id, _ -> new Neighbour(loop, endpoint, row, onBreak)));
    }

    /** A faulty link can cost a server its session, although it still answers small probes. */
    private boolean mayRun(ServerRow row) {
        Neighbour known = neighbours.get(row.id());
        return row.alive()
                || row.id().equals(endpoint.self().server())
                || (known != null && known.hasAnswered());
    }

    /** Stops the loop, which closes the connections. */
    @Override
    public void close() {
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
