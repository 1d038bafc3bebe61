package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.forward.FailoverVolume;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.message.ForwardReply;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.net.wire.Identity;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/** Planted bugs in forwarding. */
final class ForwardingBugs {

    private ForwardingBugs() {}

    /** Sessions on different links are treated as unrelated. */
    static final class OlderSession implements BugInjector {

        private final Map<ForwardLink, Long> nonces = new HashMap<>();

        @Override
        public Identity identity(ForwardLink link, Identity said) {
            long nonce = nonces.computeIfAbsent(link, l -> 1_000_000L + nonces.size());
            return new Identity(said.cluster(), said.server(), nonce);
        }
    }

    private record Call(FrontEnd from, VolumeId volume, long session, long id) {}

    private static long id(ForwardRequest request) {
        return switch (request) {
            case ForwardRequest.Open _, ForwardRequest.Leave _, ForwardRequest.Counted _ -> 0;
            case ForwardRequest.AddPath _,
                    ForwardRequest.RemovePath _,
                    ForwardRequest.Claim _,
                    ForwardRequest.LossTold _ ->
                    0;
            case ForwardRequest.Claimed claimed -> id(claimed.request());
            case ForwardRequest.Arrive arrive -> arrive.id();
            case ForwardRequest.Read read -> read.id();
            case ForwardRequest.Write write -> write.id();
            case ForwardRequest.Zero zero -> zero.id();
            case ForwardRequest.Trim trim -> trim.id();
            case ForwardRequest.Flush flush -> flush.id();
            case ForwardRequest.Survey survey -> survey.id();
        };
    }

    /** A write without an answer is sent again in the session that it belongs to. */
    static final class Resent implements BugInjector {

        private static final long WAIT = Nanos.millis(20);

        private final Set<Call> done = new HashSet<>();

        @Override
        public void forward(FrontEnd from, ForwardLink link, ToHolder message) {
            link.ask(message);
            Call call = new Call(from, message.volume(), message.session(), id(message.request()));
            if (message.request() instanceof ForwardRequest.Write) {
                from.process()
                        .after(
                                WAIT,
                                () -> {
                                    if (!done.contains(call)) {
                                        link.ask(message);
                                    }
                                });
            }
        }

        @Override
        public void returned(FrontEnd at, ServerId holder, FromHolder message) {
            if (message.reply() instanceof ForwardReply.Done(long id)) {
                done.add(new Call(at, message.volume(), message.session(), id));
            }
            at.forwarder().received(holder, message);
        }
    }

    /** The client is answered as soon as its write is sent. */
    static final class AnsweredWhenSent implements BugInjector {
        @Override
        public void forward(FrontEnd from, ForwardLink link, ToHolder message) {
            link.ask(message);
            if (message.request() instanceof ForwardRequest.Write write) {
                FromHolder early =
                        new FromHolder(
                                message.volume(),
                                message.epoch(),
                                message.session(),
                                new ForwardReply.Done(write.id()));
                from.process().after(0, () -> from.forwarder().received(link.holder(), early));
            }
        }
    }

    /** A new client writes at once, although its older requests may still be in flight. */
    static final class NoRollCall implements BugInjector {
        @Override
        public void arrive(FailoverVolume at, Reply<Done> reply) {
            reply.done(Done.DONE);
        }
    }

    /** The lease holder's loss information is dropped. */
    static final class NoLosses implements BugInjector {
        @Override
        public void returned(FrontEnd at, ServerId holder, FromHolder message) {
            ForwardReply reply =
                    message.reply() instanceof ForwardReply.Opened opened
                            ? new ForwardReply.Opened(opened.sizeBytes(), 0, false, Admission.OPEN)
                            : message.reply();
            at.forwarder()
                    .received(
                            holder,
                            new FromHolder(
                                    message.volume(), message.epoch(), message.session(), reply));
        }
    }

    /** A forwarding server takes every publication that has ever existed for valid. */
    static final class EndedPublicationsAdmitted implements BugInjector {
        @Override
        public void returned(FrontEnd at, ServerId holder, FromHolder message) {
            ForwardReply reply = message.reply();
            if (reply instanceof ForwardReply.Opened opened) {
                long changes = opened.admission().changes();
                Admission all =
                        new Admission(changes, LongStream.rangeClosed(1, changes).boxed().toList());
                reply =
                        new ForwardReply.Opened(
                                opened.sizeBytes(), opened.losses(), opened.untold(), all);
            }
            at.forwarder()
                    .received(
                            holder,
                            new FromHolder(
                                    message.volume(), message.epoch(), message.session(), reply));
        }
    }

    /** Only the first client that returns to a process is told of a loss. */
    static final class FirstClientTold implements BugInjector {

        private record Loss(FrontEnd at, Volume volume, long losses) {}

        private final Set<Loss> told = new HashSet<>();

        @Override
        public Route route(ClientConnection to, Route found) {
            boolean untold =
                    found.untold()
                            && told.add(new Loss(to.frontEnd(), to.volume(), found.losses()));
            return new Route(
                    found.volume(),
                    found.server(),
                    found.epoch(),
                    found.losses(),
                    untold,
                    found.admission(),
                    found.paths());
        }
    }
}
