package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.ForwardReply;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.RaggedBytes;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The lease holder's side of a forwarding session with one remote process. Runs on the volume's
 * loop.
 *
 * <p>A remote process that loses this session opens a new one, and resends its requests there. The
 * new session opens only when every request of this session has been answered or can no longer take
 * effect, and this session executes nothing afterwards. So the first copy of a request never takes
 * effect after the resent copy (protocol.md, hazard H17).
 */
final class HostedSession implements AttachBarrier.Participant {

    private final VolumeId volume;
    private final long number;
    private final PeerLink<FromPeer> link;
    private final HostedSessions.Served served;
    private final Consumer<HostedSession> onEnd;

    /** Actions to run when the session is finished, such as opening the next session. */
    private final List<Runnable> afterwards = new ArrayList<>();

    private final RollCall rollCall = new RollCall();
    private final HostedPaths paths = new HostedPaths(this::sendReply);

    /**
     * The local route to the volume. It is present from the opening of the session until the epoch
     * ends or the session is finished.
     */
    private Optional<Route> attached = Optional.empty();

    /** Whether all earlier sessions are finished. */
    private boolean begun;

    /** Whether the session is waiting for this server to serve the volume. */
    private boolean attaching;

    /** Whether the session has stopped executing requests. */
    private boolean over;

    /** Whether the session has stopped and has no request in flight. */
    private boolean finished;

    /** The number of requests in flight. The next session waits for them. */
    private int open;

    /**
     * The number of unanswered {@code Arrive} requests. They count towards the flow control limit,
     * but the next session does not wait for them.
     */
    private int arriving;

    /** The bytes that the requests in flight read or write. */
    private long openBytes;

    /**
     * Creates a session that does nothing until {@link #begin}.
     *
     * @param onEnd called when the session is finished
     */
    HostedSession(
            VolumeId volume,
            long number,
            PeerLink<FromPeer> link,
            HostedSessions.Served served,
            Consumer<HostedSession> onEnd) {
        this.volume = volume;
        this.number = number;
        this.link = link;
        this.served = served;
        this.onEnd = onEnd;
    }

    VolumeId volume() {
        return volume;
    }

    long number() {
        return number;
    }

    PeerLink<FromPeer> link() {
        return link;
    }

    /** Opens the session. All earlier sessions must be finished. */
    void begin() {
        begun = true;
        if (over) {
            finishIfQuiet();
            return;
        }
        attaching = true;
        served.attach(volume, link.peer().server(), Reply.of(this::attached, this::refused));
    }

    private void refused(ErrorCode code, String message) {
        attaching = false;
        say(0, new ForwardReply.Refused(code, message));
        end(() -> {});
    }

    private void attached(Route opened) {
        attaching = false;
        if (over) {
            opened.volume().detach();
            finishIfQuiet();
            return;
        }
        attached = Optional.of(opened);
        say(
                opened.epoch(),
                new ForwardReply.Opened(
                        opened.volume().info().sizeBytes(),
                        opened.losses(),
                        opened.untold(),
                        opened.admission()));
        opened.volume().onRest(nanos -> sendReply(new ForwardReply.Rest(nanos)));
        opened.volume().onLost(this::lost);
    }

    /**
     * Handles the end of the epoch. The next epoch fences off the unanswered requests, so they no
     * longer count as in flight.
     */
    private void lost() {
        attached.ifPresent(was -> {
            attached = Optional.empty();
            open = 0;
            say(was.epoch(), new ForwardReply.Lost("epoch " + was.epoch() + " has ended"));
            end(() -> {});
        });
    }

    /** Stops executing requests. {@code then} runs when none is in flight. */
    void end(Runnable then) {
        over = true;
        paths.removeAll();
        rollCall.over();
        if (finished) {
            then.run();
            return;
        }
        afterwards.add(then);
        finishIfQuiet();
    }

    private void finishIfQuiet() {
        if (!over || !begun || attaching || open > 0 || finished) {
            return;
        }
        finished = true;
        Optional<Route> was = attached;
        attached = Optional.empty();
        was.ifPresent(opened -> opened.volume().detach());
        onEnd.accept(this);
        afterwards.forEach(Runnable::run);
    }

    /**
     * Asks the forwarding server to drop its disconnected clients, and runs {@code counted} when it
     * replies. That reply arrives after all requests that the server sent for those clients. {@code
     * counted} also runs if the session ends first, because the session then executes no more
     * requests.
     */
    @Override
    public void callRoll(Runnable counted) {
        if (over || attached.isEmpty()) {
            counted.run();
            return;
        }
        rollCall.begin(attached.get().volume().loop(), counted, this::rollCallTimedOut);
        sendReply(new ForwardReply.RollCall());
    }

    private void rollCallTimedOut() {
        sendReply(
                new ForwardReply.Lost("the check for disconnected clients (roll call) timed out"));
        end(() -> {});
    }

    void received(ToHolder message) {
        if (over || attached.isEmpty() || message.epoch() != attached.get().epoch()) {
            return; // from another epoch, or sent before the session ended
        }
        execute(attached.get(), attached.get().volume(), message.request());
    }

    private void execute(Route route, AttachedVolume to, ForwardRequest request) {
        switch (request) {
            case ForwardRequest.Claimed(long claim, ForwardRequest change) ->
                    execute(route, route.paths().under(claim), change);
            case ForwardRequest.AddPath add -> paths.add(route.paths(), add);
            case ForwardRequest.RemovePath(long path) -> paths.remove(path);
            case ForwardRequest.Claim(long path) ->
                    paths.get(path).ifPresent(PathRegistry.Entry::claim);
            case ForwardRequest.LossTold(long path, long loss) ->
                    paths.get(path).ifPresent(entry -> entry.told(loss));
            case ForwardRequest.Open() -> {}
            case ForwardRequest.Leave() -> end(() -> {});
            case ForwardRequest.Counted() -> rollCall.over();
            case ForwardRequest.Arrive(long id) -> arrive(to, id);
            case ForwardRequest.Read(long id, long offset, int length) -> {
                if (fits(to, id, offset, length, length)) {
                    to.read(offset, length, reply(id, length, got -> data(id, offset, got)));
                }
            }
            case ForwardRequest.Write(long id, RaggedBytes bytes, boolean fua) -> {
                int length = bytes.length();
                if (fits(to, id, bytes.offset(), length, length)) {
                    to.write(bytes.offset(), bytes.joined(), fua, done(id, length));
                }
            }
            case ForwardRequest.Zero(
                            long id,
                            long offset,
                            long length,
                            boolean mayTrim,
                            boolean fua) -> {
                if (fits(to, id, offset, length, 0)) {
                    to.zero(offset, length, mayTrim, fua, done(id, 0));
                }
            }
            case ForwardRequest.Trim(long id, long offset, long length, boolean fua) -> {
                if (fits(to, id, offset, length, 0)) {
                    to.trim(offset, length, fua, done(id, 0));
                }
            }
            case ForwardRequest.Flush(long id) -> {
                if (fits(to, id, 0, 0, 0)) {
                    to.flush(done(id, 0));
                }
            }
            case ForwardRequest.Survey(long id, long offset, long length) -> {
                if (fits(to, id, offset, length, 0)) {
                    to.allocation(offset, length, reply(id, 0, runs -> allocations(id, runs)));
                }
            }
        }
    }

    /**
     * Handles an {@code Arrive} request. The next session does not wait for this request, because
     * it changes no data.
     */
    private void arrive(AttachedVolume to, long id) {
        if (!fits(to, id, 0, 0, 0)) {
            return;
        }
        open--;
        arriving++;
        to.arrive(
                Reply.of(
                        _ -> arrived(new ForwardReply.Done(id)),
                        (code, message) -> arrived(new ForwardReply.Failed(id, code, message))));
    }

    private void arrived(ForwardReply reply) {
        arriving--;
        if (!over) {
            sendReply(reply);
        }
    }

    private static ForwardReply data(long id, long offset, byte[] got) {
        return new ForwardReply.Data(id, RaggedBytes.of(offset, got));
    }

    private static ForwardReply allocations(long id, List<Allocation> runs) {
        return new ForwardReply.Allocations(id, runs);
    }

    /**
     * Validates a request and counts it as in flight. The forwarding server has already checked the
     * range and the flow control limits, but they are checked again in case that server is faulty.
     */
    private boolean fits(AttachedVolume to, long id, long offset, long length, int bytes) {
        if (open + arriving >= Limits.REQUESTS || openBytes + bytes > Limits.BYTES) {
            sendReply(new ForwardReply.Lost("too many forwarded requests or bytes in flight"));
            end(() -> {});
            return false;
        }
        if (length > to.info().sizeBytes() - offset) {
            sendReply(
                    new ForwardReply.Failed(
                            id, ErrorCode.INVALID, "beyond the end of volume " + volume));
            return false;
        }
        open++;
        openBytes += bytes;
        return true;
    }

    private Reply<Done> done(long id, int bytes) {
        return reply(id, bytes, _ -> new ForwardReply.Done(id));
    }

    private <T> Reply<T> reply(long id, int bytes, Function<T, ForwardReply> success) {
        return new Reply<>() {
            @Override
            public void done(T result) {
                answered(success.apply(result), bytes);
            }

            @Override
            public void failed(ErrorCode code, String message) {
                answered(new ForwardReply.Failed(id, code, message), bytes);
            }
        };
    }

    private void answered(ForwardReply reply, int bytes) {
        if (attached.isEmpty()) {
            return; // the epoch ended first, which reset the count
        }
        open--;
        openBytes -= bytes;
        if (over) {
            finishIfQuiet();
        } else {
            sendReply(reply);
        }
    }

    private void sendReply(ForwardReply reply) {
        attached.ifPresent(opened -> say(opened.epoch(), reply));
    }

    private void say(long epoch, ForwardReply reply) {
        link.post(new FromHolder(volume, epoch, number, reply));
    }
}
