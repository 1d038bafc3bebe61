package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.ForwardReply;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * The session through which this process forwards a volume's client I/O to the lease holder. All
 * local clients of the volume share it. The session ends when its last client detaches, or when it
 * is lost because the link broke or the epoch ended; it is never reopened. The requests of a lost
 * session are never answered. Runs on the volume's loop.
 */
final class HolderSession {

    private enum State {
        OPENING,
        OPEN,
        OVER
    }

    private final VolumeId volume;
    private final String name;
    private final ServerId holder;
    private final long number;
    private final Forwarder forwarder;
    private final Permits permits;
    private final List<Reply<Route>> waiting = new ArrayList<>();
    private final Set<ForwardedVolume> clients = new LinkedHashSet<>();
    private final Map<Long, Call> calls = new HashMap<>();
    private final ForwardedPaths paths = new ForwardedPaths(this::sendIfOpen);

    private State state = State.OPENING;
    private long epoch;
    private long sizeBytes;
    private long losses;
    private boolean untold;
    private Admission admission = Admission.OPEN;
    private boolean told;
    private boolean late;
    private long nextId = 1;

    HolderSession(
            VolumeId volume,
            String name,
            ServerId holder,
            long number,
            Forwarder forwarder,
            Permits permits) {
        this.volume = volume;
        this.name = name;
        this.holder = holder;
        this.number = number;
        this.forwarder = forwarder;
        this.permits = permits;
    }

    ServerId holder() {
        return holder;
    }

    VolumeId volume() {
        return volume;
    }

    long number() {
        return number;
    }

    boolean open() {
        return state == State.OPEN;
    }

    void attach(Reply<Route> reply) {
        if (state == State.OPEN) {
            reply.done(client());
        } else {
            waiting.add(reply);
        }
    }

    private Route client() {
        ExportInfo export = new ExportInfo(name, sizeBytes, Optional.of(volume));
        ForwardedVolume client = new ForwardedVolume(export, forwarder.loop(), this);
        clients.add(client);
        return new Route(
                client, holder, epoch, losses, untold(), admission, paths.registry(client));
    }

    /**
     * Whether new clients must be told that unflushed writes were lost. The lease holder sends this
     * flag only when the session opens, so this method applies the lease holder's own rule for
     * clearing it: clients are told until one of them has flushed and the grace period has passed.
     * With several publications, one client's flush says nothing about the others.
     */
    private boolean untold() {
        return untold && !(told && late && admission.numbers().size() <= 1);
    }

    private void late() {
        late = true;
    }

    /** Sends {@code Open}, once the link is up. */
    void hello() {
        send(new ForwardRequest.Open());
    }

    private void send(ForwardRequest request) {
        forwarder.send(holder, new ToHolder(volume, epoch, number, request));
    }

    private void sendIfOpen(ForwardRequest request) {
        if (state == State.OPEN) {
            send(request);
        }
    }

    void submit(
            ForwardedVolume client,
            LongFunction<ForwardRequest> request,
            int bytes,
            ReplyAdapter adapter) {
        if (state == State.OPEN) {
            long id = nextId++;
            permits.want(new Call(client, id, request.apply(id), bytes, adapter));
        }
    }

    /** Announces a new client to the lease holder. */
    void arrive(ForwardedVolume client, Reply<Done> reply) {
        submit(client, ForwardRequest.Arrive::new, 0, ReplyAdapter.done(reply));
    }

    void received(FromHolder message) {
        if (state == State.OVER) {
            return;
        }
        switch (message.reply()) {
            case ForwardReply.Opened opened -> opened(message.epoch(), opened);
            case ForwardReply.Refused(ErrorCode code, String why) -> end(code, why);
            case ForwardReply.RollCall() -> callRoll();
            case ForwardReply.Rest(long nanos) -> clients.forEach(client -> client.throttle(nanos));
            case ForwardReply.Lost(String reason) -> end(ErrorCode.UNAVAILABLE, reason);
            case ForwardReply.PathChanged changed ->
                    paths.changed(changed.path(), changed.status());
            case ForwardReply.PathRefused(long path) -> paths.refused(path);
            case ForwardReply.Data data -> answered(data.id(), data);
            case ForwardReply.Done done -> answered(done.id(), done);
            case ForwardReply.Allocations runs -> answered(runs.id(), runs);
            case ForwardReply.Failed failed -> answered(failed.id(), failed);
        }
    }

    private void opened(long under, ForwardReply.Opened opened) {
        if (state != State.OPENING) {
            return;
        }
        state = State.OPEN;
        epoch = under;
        sizeBytes = opened.sizeBytes();
        losses = opened.losses();
        untold = opened.untold();
        admission = opened.admission();
        if (untold) {
            Future<?> _ =
                    forwarder.loop().schedule(this::late, Timing.LOSS_GRACE, TimeUnit.NANOSECONDS);
        }
        List<Reply<Route>> ready = List.copyOf(waiting);
        waiting.clear();
        // Register all clients before replying to any. A client that has already disconnected
        // detaches at once, which would end the session if no other client were registered yet.
        List<Route> routes = ready.stream().map(_ -> client()).toList();
        for (int i = 0; i < routes.size(); i++) {
            ready.get(i).done(routes.get(i));
        }
    }

    /**
     * Drops disconnected clients, and then replies with {@code Counted}. That reply reaches the
     * lease holder after all requests that were sent for those clients.
     */
    private void callRoll() {
        List.copyOf(clients).forEach(ForwardedVolume::callRoll);
        sendIfOpen(new ForwardRequest.Counted());
    }

    private void answered(long id, ForwardReply reply) {
        Call call = calls.remove(id);
        if (call == null) {
            return;
        }
        permits.release(call);
        told |= untold && isFlush(call.request) && reply instanceof ForwardReply.Done;
        if (!call.adapter.answer(reply)) {
            end(ErrorCode.INVALID, holder + " answered " + reply + " to " + call.request);
        }
    }

    private static boolean isFlush(ForwardRequest request) {
        return request instanceof ForwardRequest.Flush
                || request instanceof ForwardRequest.Claimed(long _, ForwardRequest.Flush _);
    }

    void detached(ForwardedVolume client) {
        if (clients.remove(client) && clients.isEmpty() && state == State.OPEN) {
            send(new ForwardRequest.Leave());
            List<Call> last = List.copyOf(calls.values());
            end(ErrorCode.UNAVAILABLE, "the last client has detached");
            last.forEach(Call::abandon); // their callers still expect a reply
        }
    }

    /** Ends the session if it has not opened in time. */
    void expired() {
        if (state == State.OPENING) {
            end(ErrorCode.UNAVAILABLE, "server " + holder + " does not answer");
        }
    }

    /** Ends the session. Unanswered requests get no reply. */
    void end(ErrorCode code, String why) {
        if (state == State.OVER) {
            return;
        }
        state = State.OVER;
        forwarder.ended(this);
        List<Call> open = List.copyOf(calls.values());
        calls.clear();
        open.forEach(permits::release);
        List<Reply<Route>> refused = List.copyOf(waiting);
        waiting.clear();
        refused.forEach(reply -> reply.failed(code, why));
        List<ForwardedVolume> lost = List.copyOf(clients);
        clients.clear();
        lost.forEach(ForwardedVolume::lost);
    }

    /** A request that waits for its permits, or has them. */
    final class Call {

        private final ForwardedVolume client;
        private final long id;
        private final ForwardRequest request;
        private final int bytes;
        private final ReplyAdapter adapter;

        Call(
                ForwardedVolume client,
                long id,
                ForwardRequest request,
                int bytes,
                ReplyAdapter adapter) {
            this.client = client;
            this.id = id;
            this.request = request;
            this.bytes = bytes;
            this.adapter = adapter;
        }

        /** The bytes that it takes of the window. */
        int bytes() {
            return bytes;
        }

        /**
         * Sends the request, unless its client has left and may have resent it elsewhere. Returns
         * false if it takes no permits.
         */
        boolean admitted() {
            if (!clients.contains(client)) {
                abandon();
                return false;
            }
            if (state != State.OPEN) {
                return false;
            }
            calls.put(id, this);
            send(request);
            return true;
        }

        private void abandon() {
            adapter.answer(new ForwardReply.Failed(id, ErrorCode.UNAVAILABLE, "its client left"));
        }
    }
}
