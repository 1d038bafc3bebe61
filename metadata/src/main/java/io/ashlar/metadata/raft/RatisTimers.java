package io.ashlar.metadata.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Quiets the threads of Ratis that wake for nothing. No setting does, so this uses reflection. */
final class RatisTimers {
    private static final Logger LOG = LoggerFactory.getLogger(RatisTimers.class);

    private RatisTimers() {}

    /**
     * Of a server that has started. It looks for pauses of the JVM three times a second. A peer
     * needs nothing that it does after one: a leader without a majority steps down anyway, and
     * {@link LookPace} notices one, too.
     */
    static void stopPauseMonitor(RaftServer server) {
        ((JvmPauseMonitor) value(server, "pauseMonitor")).stop();
    }

    /** Has a server that has joined its group wait for a {@link CommitSignal}. */
    static void stopPollingCommits(RaftServer server) {
        try {
            Object state = value(server.getDivision(Group.ID), "state");
            Object updater = ((Supplier<?>) value(state, "stateMachineUpdater")).get();
            field(updater, "awaitForSignal").set(updater, new CommitSignal());
        } catch (IOException e) {
            LOG.debug("{} has given the group up already", server.getId(), e);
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
