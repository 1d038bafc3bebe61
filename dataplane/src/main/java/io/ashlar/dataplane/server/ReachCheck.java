package io.ashlar.dataplane.server;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds out which other servers let this one in: connects to each now and then, says hello, and
 * leaves. The metadata group hears a server also where no other server reaches it: at a wrong
 * address, behind a firewall, with a certificate for another name. Thread-safe; time is passed in,
 * as nanoseconds of any monotonic clock.
 */
final class ReachCheck implements AutoCloseable {

    /** Connects until it is told to end. */
    interface Dialler {

        /** Begins; {@code handler} hears of it on some thread. The result ends it. */
        Runnable dial(ServerRow server, LinkHandler<ToPeer, FromPeer> handler);
    }

    /** Between looks at one that was reached. */
    private static final long WELL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long FAILED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What is shorter may be a restart, or a machine that is busy. */
    static final long TOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int MOST_AT_ONCE = 8;

    private final ServerId self;
    private final Dialler dialler;
    private final Map<ServerId, Neighbour> neighbours = new HashMap<>();

    ReachCheck(ServerId self, Dialler dialler) {
        this.self = self;
        this.dialler = dialler;
    }

    /** Connects to those whose turn it is, of the servers that the group calls alive. */
    synchronized void look(List<ServerRow> servers, long now) {
        Map<ServerId, ServerRow> living = new HashMap<>();
        servers.stream()
                .filter(row -> row.state() == ServerState.ALIVE && !row.id().equals(self))
                .forEach(row -> living.put(row.id(), row));
        neighbours
                .values()
                .removeIf(known -> {
                    ServerRow row = living.get(known.row.id());
                    boolean another =
                            row == null
                                    || row.nonce() != known.row.nonce()
                                    || !row.peerAddress().equals(known.row.peerAddress());
                    if (another) {
                        known.hangUp();
                    }
                    return another;
                });
        living.values()
                .forEach(row -> neighbours.computeIfAbsent(row.id(), _ -> new Neighbour(row, now)));
        neighbours.values().stream()
                .filter(n -> n.isDue(now))
                .sorted(Comparator.comparingLong(n -> n.next - now))
                .limit(MOST_AT_ONCE)
                .toList()
                .forEach(n -> call(n, now));
    }

    private void call(Neighbour neighbour, long now) {
        Call call = new Call(neighbour, now);
        neighbour.call = Optional.of(call);
        call.end.complete(dialler.dial(neighbour.row, call));
    }

    private synchronized void ended(Call call, Optional<String> failure) {
        Neighbour neighbour = call.neighbour;
        if (neighbour.call.filter(call::equals).isEmpty()) {
            return;
        }
        neighbour.hangUp();
        neighbour.next = call.began + (failure.isPresent() ? FAILED_NANOS : WELL_NANOS);
        neighbour.missingSince = failure.map(_ -> neighbour.missingSince.orElse(call.began));
        failure.ifPresent(reason -> neighbour.reason = reason);
    }

    /** The living servers that have not let this one in for a while. */
    synchronized List<ServerReport.Unreached> unreached(long now) {
        List<ServerReport.Unreached> unreached = new ArrayList<>();
        for (Neighbour n : neighbours.values()) {
            n.missingSince
                    .map(since -> now - since)
                    .filter(nanos -> nanos >= TOLD_NANOS)
                    .ifPresent(nanos ->
                            unreached.add(
                                    new ServerReport.Unreached(
                                            n.row.id(),
                                            n.row.nonce(),
                                            Duration.ofNanos(nanos),
                                            n.reason)));
        }
        return unreached;
    }

    @Override
    public synchronized void close() {
        neighbours.values().forEach(Neighbour::hangUp);
        neighbours.clear();
    }

    /** Another server, as long as it is the same process at the same address. */
    private static final class Neighbour {
        private final ServerRow row;
        private long next;
        private Optional<Call> call = Optional.empty();
        private Optional<Long> missingSince = Optional.empty();
        private String reason = "";

        Neighbour(ServerRow row, long next) {
            this.row = row;
            this.next = next;
        }

        boolean isDue(long now) {
            return call.isEmpty() && now - next >= 0;
        }

        void hangUp() {
            call.ifPresent(under -> {
                var _ = under.end.thenAccept(Runnable::run);
            });
            call = Optional.empty();
        }
    }

    /** One attempt: over when the other has said hello, or has not. */
    private final class Call implements LinkHandler<ToPeer, FromPeer> {
        private final Neighbour neighbour;
        private final long began;
        private final CompletableFuture<Runnable> end = new CompletableFuture<>();

        Call(Neighbour neighbour, long began) {
            this.neighbour = neighbour;
            this.began = began;
        }

        @Override
        public void up(PeerLink<ToPeer> link) {
            ended(this, Optional.empty());
        }

        @Override
        public void failed(String reason) {
            ended(this, Optional.of(reason));
        }

        @Override
        public void received(PeerLink<ToPeer> link, FromPeer message) {}

        @Override
        public void down(PeerLink<ToPeer> link, String reason) {}
    }
}
