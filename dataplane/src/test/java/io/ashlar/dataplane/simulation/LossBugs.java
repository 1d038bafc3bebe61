package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.forward.FailoverVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;

/** Planted bugs in the decision of who is told of lost writes (P5). */
final class LossBugs {

    private LossBugs() {}

    /** The record of an idle extent outlives a coordinator that does not sync the first change. */
    static final class FirstChangeNotSynced implements BugInjector {
        @Override
        public boolean announces(boolean syncs) {
            return true;
        }
    }

    /** Every connection counts as a new client. */
    static final class SurvivorIsNew implements BugInjector {
        @Override
        public void arrive(FailoverVolume at, Reply<Done> reply) {
            at.declareNew();
            at.arrive(reply);
        }
    }

    /** No extent is ever recorded as idle. */
    static final class IdleNotRecorded implements BugInjector {
        @Override
        public void idle(RetriedCommand report) {}
    }
}
