package io.ashlar.metadata.raft;

import java.lang.reflect.Field;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/** Quiets the threads of Ratis that wake for nothing. No setting does, so this uses reflection. */
final class RatisTimers {
    private RatisTimers() {}

    /**
     * Of a server that has started. It looks for pauses of the JVM three times a second. A peer
     * needs nothing that it does after one: a leader without a majority steps down anyway, and
     * {@link LookPace} notices one, too.
     */
    static void stopPauseMonitor(RaftServer server) {
        ((JvmPauseMonitor) value(server, "pauseMonitor")).stop();
    }

    /** Has a division that has started wait for a {@link CommitSignal}. */
    static void stopPollingCommits(RaftServer.Division division) {
        Object updater =
                ((Supplier<?>) value(value(division, "state"), "stateMachineUpdater")).get();
        try {
            field(updater, "awaitForSignal").set(updater, new CommitSignal());
        } catch (ReflectiveOperationException e) {
            throw otherVersion(e);
        }
    }

    private static Object value(Object owner, String name) {
        try {
            return field(owner, name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw otherVersion(e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static LinkageError otherVersion(ReflectiveOperationException e) {
        return new LinkageError("not the version of Ratis that this was built with", e);
    }
}
