package io.ashlar.dataplane.simulation;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Planted bugs in the life cycle of a lease. */
final class LeaseBugs {

    private LeaseBugs() {}

    /** A lease counts as released although the metadata group was not told. */
    static final class NotReleased implements BugInjector {
        @Override
        public void release(RetriedCommand retriedCommand, Consumer<Answer> answer) {
            answer.accept(new Answer.Done());
        }
    }

    /**
     * Attachments outlive an epoch that a successor has ended, as in a handover that never ends.
     */
    static final class ClientsKept implements BugInjector {
        @Override
        public void lost(CoordinatorEpoch at, Runnable tell) {
            if (at.world().current(at)) {
                tell.run();
            }
        }
    }

    /** A search for a route does not learn that another server has the lease. */
    static final class HolderUnknown implements BugInjector {
        @Override
        public Answer answer(Command command, Answer answer) {
            return command instanceof Command.AcquireLease
                            && answer instanceof Answer.Rejected rejected
                    ? new Answer.Rejected(ErrorCode.UNAVAILABLE, rejected.message())
                    : answer;
        }
    }

    /** Coordinators are not told that a link broke and was reconnected. */
    static final class BreakUntold implements BugInjector {
        private record Line(FrontEnd from, ServerId to) {}

        private final Set<Line> made = new HashSet<>();

        @Override
        public void linked(FrontEnd at, ServerId server, boolean up) {
            if (made.add(new Line(at, server))) {
                at.leases().linked(server, up);
            } else {
                at.forwarder().linked(server, up);
            }
        }
    }
}
