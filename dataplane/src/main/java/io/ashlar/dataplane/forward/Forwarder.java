package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.ForwardReply;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Manages the sessions through which one shard forwards client I/O to lease holders on other
 * servers. Runs on the shard's loop.
 */
public final class Forwarder {

    /** The links to other servers. */
    public interface Wire {

        /** Whether the link is up. The first call for a server starts connecting. */
        boolean want(ServerId server);

        /** Sends a message, or drops it if the link is down. */
        void send(ServerId server, ToHolder message);
    }

    /**
     * The timeout for opening a session. It is short, because the lease may move to another server
     * while the caller waits.
     */
    private static final Duration OPENING = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final Wire wire;
    private final Map<VolumeId, HolderSession> sessions = new HashMap<>();
    private final Map<ServerId, Permits> permits = new HashMap<>();
    private long lastNumber;

    /** Creates a forwarder without sessions. */
    public Forwarder(EventLoop loop, Wire wire) {
        this.loop = loop;
        this.wire = wire;
    }

    /** Whether the volume has an open session, so that {@link #open} replies at once. */
    public boolean reaches(VolumeId volume) {
        HolderSession session = sessions.get(volume);
        return session != null && session.open();
    }

    /** Attaches through the existing session. Call it only if {@link #reaches} is true. */
    public void open(VolumeId volume, Reply<Route> reply) {
        HolderSession session = sessions.get(volume);
        if (session == null) {
            reply.failed(
                    ErrorCode.UNAVAILABLE,
                    "volume " + volume + " has no open forwarding session on this server");
        } else {
            session.attach(reply);
        }
    }

    /**
     * Attaches through a session with this lease holder, opening one if needed. Replies within 1 s.
     */
    public void open(VolumeId volume, String name, ServerId holder, Reply<Route> reply) {
        HolderSession session = sessions.get(volume);
        if (session != null && !session.holder().equals(holder)) {
            session.end(ErrorCode.UNAVAILABLE, "volume '" + name + "' is now at " + holder);
            session = null;
        }
        if (session == null) {
            begin(volume, name, holder, reply);
        } else {
            session.attach(reply);
        }
    }

    /**
     * Attaches through any existing session, or else opens one with the last known lease holder.
     */
    public void rejoin(VolumeId volume, String name, ServerId holder, Reply<Route> reply) {
        HolderSession session = sessions.get(volume);
        if (session == null) {
            begin(volume, name, holder, reply);
        } else {
            session.attach(reply);
        }
    }

    private void begin(VolumeId volume, String name, ServerId holder, Reply<Route> reply) {
        lastNumber++;
        HolderSession begun =
                new HolderSession(volume, name, holder, lastNumber, this, permits(holder));
        sessions.put(volume, begun);
        begun.attach(reply);
        Future<?> _ = loop.schedule(begun::expired, OPENING.toNanos(), TimeUnit.NANOSECONDS);
        if (wire.want(holder)) {
            begun.hello();
        }
    }

    private Permits permits(ServerId holder) {
        return permits.computeIfAbsent(holder, _ -> new Permits(Limits.REQUESTS, Limits.BYTES));
    }

    /** Returns the servers with which a session is open or opening. */
    public List<ServerId> holders() {
        return sessions.values().stream().map(HolderSession::holder).toList();
    }

    /** The link to a server came up or went down. */
    public void linked(ServerId server, boolean up) {
        for (HolderSession session : List.copyOf(sessions.values())) {
            if (session.holder().equals(server)) {
                if (up) {
                    session.hello();
                } else {
                    session.end(ErrorCode.UNAVAILABLE, "the link to " + server + " is down");
                }
            }
        }
    }

    /** Handles a message from a lease holder. */
    public void received(ServerId server, FromHolder message) {
        HolderSession session = sessions.get(message.volume());
        if (session != null
                && session.holder().equals(server)
                && session.number() == message.session()) {
            session.received(message);
        } else if (impliesOpenSession(message.reply())) {
            wire.send(
                    server,
                    new ToHolder(
                            message.volume(),
                            message.epoch(),
                            message.session(),
                            new ForwardRequest.Leave()));
        }
    }

    /**
     * Whether the lease holder considers the session open, and so must be told that it has ended.
     */
    private static boolean impliesOpenSession(ForwardReply reply) {
        return reply instanceof ForwardReply.Opened || reply instanceof ForwardReply.RollCall;
    }

    EventLoop loop() {
        return loop;
    }

    void send(ServerId holder, ToHolder message) {
        wire.send(holder, message);
    }

    void ended(HolderSession session) {
        sessions.remove(session.volume(), session);
    }
}
