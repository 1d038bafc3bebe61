package io.ashlar.dataplane.server.probe;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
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
import io.ashlar.metadata.model.ServerRow;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Probes one process of another server. Runs on the prober's loop. */
final class Neighbour implements LinkHandler<ToPeer, FromPeer> {

    /** A handshake that takes longer is compared with one that uses small packets. */
    private static final long HANDSHAKE_NANOS = Duration.ofSeconds(1).toNanos();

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

    private final EventLoop loop;
    private final Endpoint endpoint;
    private final ServerRow row;
    private final Consumer<ServerId> onBreak;
    private final LinkHistory history = new LinkHistory();
    private final PeerConnector connector;
    private Optional<PeerConnector> withSmallPackets = Optional.empty();

    /** When TCP first connected, if no handshake has completed since. */
    private OptionalLong handshakeSince = OptionalLong.empty();

    private boolean closed;

    Neighbour(EventLoop loop, Endpoint endpoint, ServerRow row, Consumer<ServerId> onBreak) {
        this.loop = loop;
        this.endpoint = endpoint;
        this.row = row;
        this.onBreak = onBreak;
        connector = connector(this);
        connector.start();
    }

    private PeerConnector connector(LinkHandler<ToPeer, FromPeer> handler) {
        return new PeerConnector(
                loop,
                endpoint,
                new PeerTarget(row.id(), row.peerAddress(), PeerTarget.PROBE),
                handler);
    }

    ServerId id() {
        return row.id();
    }

    boolean isProcessOf(ServerRow other) {
        return other.nonce() == row.nonce() && other.peerAddress().equals(row.peerAddress());
    }

    boolean hasAnswered() {
        return history.hasAnswered();
    }

    void tick(long now) {
        if (withSmallPackets.isEmpty()
                && handshakeSince.isPresent()
                && now - handshakeSince.getAsLong() >= HANDSHAKE_NANOS) {
            PeerConnector second = connector(new SmallPackets());
            second.useSmallPackets();
            second.start();
            withSmallPackets = Optional.of(second);
        }
    }

    void endWindow() {
        history.endWindow();
    }

    ProbeReport.Link report() {
        return history.report(row.id(), row.nonce());
    }

    void close() {
        closed = true;
        connector.close();
        withSmallPackets.ifPresent(PeerConnector::close);
    }

    @Override
    public void connected() {
        if (handshakeSince.isEmpty()) {
            handshakeSince = OptionalLong.of(System.nanoTime());
        }
    }

    @Override
    public void up(PeerLink<ToPeer> link) {
        handshakeSince = OptionalLong.empty();
        withSmallPackets.ifPresent(PeerConnector::close);
        withSmallPackets = Optional.empty();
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

    private final class SmallPackets implements LinkHandler<ToPeer, FromPeer> {

        @Override
        public void ponged(PeerLink<ToPeer> link) {
            history.pongedWithSmallPackets();
        }
    }
}
