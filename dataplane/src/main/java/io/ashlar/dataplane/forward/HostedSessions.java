package io.ashlar.dataplane.forward;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Manages, on the lease holder, the sessions through which other servers forward client I/O to the
 * volumes of one shard. Runs on the shard's loop.
 */
public final class HostedSessions {

    /** The volumes that this server coordinates. */
    public interface Served {

        /**
         * Attaches for the clients of the server {@code through}, if this server serves the volume
         * or can acquire its lease at once.
         */
        void attach(VolumeId volume, ServerId through, Reply<Route> reply);

        /** Drops this server's own clients of the volume that have disconnected. */
        void callRoll(VolumeId volume);
    }

    private record Key(long forwarder, VolumeId volume) {}

    private final Served served;
    private final Map<Key, HostedSession> sessions = new HashMap<>();
    private final Map<VolumeId, AttachBarrier> arrivals = new HashMap<>();

    /** Creates an instance without sessions. */
    public HostedSessions(Served served) {
        this.served = served;
    }

    /** Handles a forwarded request. */
    public void received(PeerLink<FromPeer> link, ToHolder message) {
        Key key = new Key(link.peer().nonce(), message.volume());
        HostedSession current = sessions.get(key);
        if (message.request() instanceof ForwardRequest.Open) {
            if (current == null || current.number() < message.session()) {
                begin(key, link, message);
            }
        } else if (current != null && current.number() == message.session()) {
            current.received(message);
        } // else it belongs to an ended session and is discarded
    }

    private void begin(Key key, PeerLink<FromPeer> link, ToHolder open) {
        HostedSession next =
                new HostedSession(
                        open.volume(),
                        open.session(),
                        link,
                        served,
                        ended -> sessions.remove(key, ended));
        HostedSession before = sessions.put(key, next);
        if (before == null) {
            next.begin();
        } else {
            before.end(next::begin);
        }
    }

    /**
     * Announces a new client of a volume that is served here. {@code settled} runs once no further
     * request that the client sent earlier, through any server, can be executed. That takes at most
     * 1 s, or 2 s if a roll call is already in progress.
     */
    public void arrived(VolumeId volume, Runnable settled) {
        arrivals.computeIfAbsent(volume, v -> new AttachBarrier(() -> participants(v)))
                .add(() -> {
                    arrivals.computeIfPresent(
                            volume, (_, barrier) -> barrier.idle() ? null : barrier);
                    settled.run();
                });
    }

    private List<AttachBarrier.Participant> participants(VolumeId volume) {
        List<AttachBarrier.Participant> called = new ArrayList<>();
        called.add(counted -> {
            served.callRoll(volume);
            counted.run();
        });
        for (HostedSession session : sessions.values()) {
            if (session.volume().equals(volume)) {
                called.add(session);
            }
        }
        return called;
    }

    /** Ends all sessions of a link that has closed. */
    public void closed(PeerLink<FromPeer> link) {
        for (HostedSession session : List.copyOf(sessions.values())) {
            if (session.link().equals(link)) {
                session.end(() -> {});
            }
        }
    }

    int sessions() {
        return sessions.size();
    }
}
