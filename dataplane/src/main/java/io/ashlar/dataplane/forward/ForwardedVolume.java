package io.ashlar.dataplane.forward;

import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.RaggedBytes;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.Together;
import io.netty.channel.EventLoop;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A client's attachment to a volume whose coordinator runs on another server. Runs on the volume's
 * loop.
 *
 * <p>A long read or write is split into pieces, which the lease holder executes separately; NBD
 * does not require a request to be atomic. If a write has the FUA flag, every piece has it too.
 */
final class ForwardedVolume implements AttachedVolume {

    private final ExportInfo info;
    private final EventLoop loop;
    private final HolderSession session;

    /** The attachment that the session knows: this one, unless this is a view for a claim. */
    private final ForwardedVolume client;

    /** The claim that changes and flushes carry; 0 for none. */
    private final long claim;

    private boolean lost;
    private Runnable onLost = () -> {};
    private Runnable clientCheck = () -> {};
    private LongConsumer onRest = nanos -> {};

    ForwardedVolume(ExportInfo info, EventLoop loop, HolderSession session) {
        this.info = info;
        this.loop = loop;
        this.session = session;
        this.client = this;
        this.claim = 0;
    }

    private ForwardedVolume(ForwardedVolume client, long claim) {
        this.info = client.info;
        this.loop = client.loop;
        this.session = client.session;
        this.client = client;
        this.claim = claim;
    }

    /** Returns a view for submitting changes and flushes that carry a claim. */
    AttachedVolume under(long number) {
        return new ForwardedVolume(this, number);
    }

    private ForwardRequest withClaim(ForwardRequest request) {
        return claim == 0 ? request : new ForwardRequest.Claimed(claim, request);
    }

    @Override
    public ExportInfo info() {
        return info;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void read(long offset, int length, Reply<byte[]> reply) {
        List<Piece> pieces = Piece.split(offset, length);
        if (pieces.size() == 1) {
            readPiece(offset, length, Reply.then(got -> reply.done(got.joined()), reply));
            return;
        }
        byte[] all = new byte[length];
        Together<byte[]> whole = new Together<>(pieces.size(), all, reply);
        for (Piece piece : pieces) {
            readPiece(
                    offset + piece.at(),
                    piece.length(),
                    whole.part(got -> got.copyTo(all, piece.at())));
        }
    }

    private void readPiece(long offset, int length, Reply<RaggedBytes> reply) {
        session.submit(
                client,
                id -> new ForwardRequest.Read(id, offset, length),
                length,
                ReplyAdapter.data(offset, length, reply));
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        List<Piece> pieces = Piece.split(offset, data.length);
        Together<Done> whole = new Together<>(pieces.size(), Done.DONE, reply);
        for (Piece piece : pieces) {
            byte[] bytes =
                    pieces.size() == 1
                            ? data
                            : Arrays.copyOfRange(data, piece.at(), piece.at() + piece.length());
            // The data enters the cluster here, so its checksums are computed here.
            RaggedBytes payload = RaggedBytes.of(offset + piece.at(), bytes);
            session.submit(
                    client,
                    id -> withClaim(new ForwardRequest.Write(id, payload, fua)),
                    piece.length(),
                    ReplyAdapter.done(whole.part()));
        }
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        session.submit(
                client,
                id -> withClaim(new ForwardRequest.Zero(id, offset, length, mayTrim, fua)),
                0,
                ReplyAdapter.done(reply));
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        session.submit(
                client,
                id -> withClaim(new ForwardRequest.Trim(id, offset, length, fua)),
                0,
                ReplyAdapter.done(reply));
    }

    @Override
    public void flush(Reply<Done> reply) {
        session.submit(
                client, id -> withClaim(new ForwardRequest.Flush(id)), 0, ReplyAdapter.done(reply));
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        session.submit(
                client,
                id -> new ForwardRequest.Survey(id, offset, length),
                0,
                ReplyAdapter.allocations(reply));
    }

    @Override
    public void arrive(Reply<Done> reply) {
        session.arrive(client, reply);
    }

    @Override
    public void onRollCall(Runnable action) {
        clientCheck = action;
    }

    void callRoll() {
        clientCheck.run();
    }

    @Override
    public void onRest(LongConsumer action) {
        onRest = action;
    }

    void throttle(long nanos) {
        onRest.accept(nanos);
    }

    @Override
    public void onLost(Runnable action) {
        onLost = action;
        if (lost) {
            action.run();
        }
    }

    void lost() {
        if (!lost) {
            lost = true;
            onLost.run();
        }
    }

    @Override
    public void detach() {
        session.detached(client);
    }
}
