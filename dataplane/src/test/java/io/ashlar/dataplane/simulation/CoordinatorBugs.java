package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.model.Avoided;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Planted bugs in coordinators. */
final class CoordinatorBugs {

    private static final long ROOM = 1L << 40;

    private CoordinatorBugs() {}

    /** Delivers a forged reply to the coordinator. */
    private static void forge(CoordinatorEpoch to, ToMirror asked, long delay, MirrorReply reply) {
        to.process()
                .after(
                        delay,
                        () ->
                                to.received(
                                        new FromMirror(
                                                asked.mirror(),
                                                asked.epoch(),
                                                asked.conn(),
                                                reply)));
    }

    static final class NoJoinSync implements BugInjector {
        @Override
        public void send(CoordinatorEpoch from, Link link, ToMirror message) {
            if (message.request() instanceof MirrorRequest.JoinReady join) {
                forge(from, message, Nanos.micros(100), new MirrorReply.Ready(join.id()));
            } else {
                link.send(message);
            }
        }
    }

    static final class NoAsk implements BugInjector {
        @Override
        public void send(CoordinatorEpoch from, Link link, ToMirror message) {
            if (message.request() instanceof MirrorRequest.Ask ask) {
                // Only the read lease is forged. The free space is reported correctly.
                long room = from.world().deviceOf(message.mirror()).roomBytes();
                forge(from, message, Nanos.micros(1), new MirrorReply.Promised(ask.id(), room));
            } else {
                link.send(message);
            }
        }
    }

    /** Remembers the session that a coordinator has with each mirror. */
    abstract static class Remembering implements BugInjector {

        private record Place(CoordinatorEpoch coordinatorEpoch, MirrorId mirror) {}

        private final Map<Place, ToMirror> newest = new LinkedHashMap<>();

        @Override
        public void send(CoordinatorEpoch from, Link link, ToMirror message) {
            newest.put(new Place(from, message.mirror()), message);
            link.send(message);
        }

        /** Copies one mirror's reply to the other in-sync mirrors of its extent. */
        void spread(CoordinatorEpoch to, FromMirror message) {
            ExtentId extent = to.world().extentOf(message.mirror());
            for (Map.Entry<Place, ToMirror> entry : List.copyOf(newest.entrySet())) {
                MirrorId other = entry.getKey().mirror();
                if (entry.getKey().coordinatorEpoch() == to
                        && !other.equals(message.mirror())
                        && to.world().row(extent).inSync().contains(other)) {
                    forge(to, entry.getValue(), 0, message.reply());
                }
            }
        }
    }

    static final class OneAcknowledgement extends Remembering {
        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            to.received(message);
            if (message.reply() instanceof MirrorReply.Written && to.serves()) {
                spread(to, message);
            }
        }
    }

    static final class OneFlush extends Remembering {
        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            to.received(message);
            if (message.reply() instanceof MirrorReply.Flushed) {
                spread(to, message);
            }
        }
    }

    /** A lagging mirror appears to be at the highest position reported so far. */
    static final class NoRoll implements BugInjector {

        private record Key(CoordinatorEpoch coordinatorEpoch, ExtentId extent) {}

        private final Map<Key, Position> highest = new HashMap<>();

        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            if (!(message.reply() instanceof MirrorReply.Fenced fenced) || to.serves()) {
                to.received(message);
                return;
            }
            Key key = new Key(to, to.world().extentOf(message.mirror()));
            Position most = highest.merge(key, fenced.last(), (a, b) -> a.compareTo(b) < 0 ? b : a);
            MirrorReply raised =
                    new MirrorReply.Fenced(
                            most,
                            fenced.suspect(),
                            fenced.stale(),
                            fenced.floor(),
                            fenced.roomBytes());
            to.received(new FromMirror(message.mirror(), message.epoch(), message.conn(), raised));
        }
    }

    /** The first marks are never replaced. */
    static final class StaysSlow implements BugInjector {
        private Set<DeviceId> first = Set.of();

        @Override
        public Set<DeviceId> slow(Set<DeviceId> marked) {
            first = first.isEmpty() ? marked : first;
            return first;
        }
    }

    /** The first advice to avoid a server is never replaced. */
    static final class StaysImpaired implements BugInjector {
        private Avoided first = Avoided.NONE;

        @Override
        public Avoided avoided(Avoided advised) {
            first = first.servers().isEmpty() ? advised : first;
            return first;
        }
    }

    /** A coordinator takes every server that it cannot reach for dead. */
    static final class TrustsOwnLink implements BugInjector {
        @Override
        public Set<ServerId> alive(Set<ServerId> servers) {
            return Set.of();
        }
    }

    /** A member that does not answer the fence soon counts as one that lost its data. */
    static final class Hasty implements BugInjector {
        @Override
        public void send(CoordinatorEpoch from, Link link, ToMirror message) {
            link.send(message);
            if (message.request() instanceof MirrorRequest.Fence && !from.serves()) {
                MirrorReply lost =
                        new MirrorReply.Fenced(Position.START, true, new BlockSet(), 0, ROOM);
                forge(from, message, Nanos.seconds(1), lost);
            }
        }
    }
}
