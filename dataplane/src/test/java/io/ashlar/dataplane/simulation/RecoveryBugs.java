package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoredMirror;

/** Planted bugs in the state that a mirror recovers after a restart. */
final class RecoveryBugs {

    private RecoveryBugs() {}

    private static StoredMirror with(StoredMirror stored, Standing standing) {
        return new StoredMirror(
                stored.id(),
                stored.label(),
                standing,
                stored.last(),
                stored.stale(),
                stored.cuts(),
                0);
    }

    static final class Reboot implements BugInjector {
        @Override
        public StoredMirror recovered(StoredMirror stored) {
            Standing s = stored.standing();
            return with(stored, new Standing(s.accepted(), false, s.maxTermNanos(), s.roster()));
        }
    }

    static final class Promise implements BugInjector {
        @Override
        public StoredMirror recovered(StoredMirror stored) {
            Standing s = stored.standing();
            return with(stored, new Standing(s.accepted(), s.suspect(), 0, s.roster()));
        }
    }

    static final class AcceptedEpoch implements BugInjector {
        @Override
        public StoredMirror recovered(StoredMirror stored) {
            Standing s = stored.standing();
            return with(stored, new Standing(0, s.suspect(), s.maxTermNanos(), s.roster()));
        }
    }

    static final class Stale implements BugInjector {
        @Override
        public StoredMirror recovered(StoredMirror stored) {
            return new StoredMirror(
                    stored.id(),
                    stored.label(),
                    stored.standing(),
                    stored.last(),
                    new BlockSet(),
                    stored.cuts(),
                    0);
        }
    }
}
