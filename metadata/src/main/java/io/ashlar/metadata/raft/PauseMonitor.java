package io.ashlar.metadata.raft;

import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/**
 * Ratis' thread that looks for pauses of the JVM, three times a second. A peer needs nothing that
 * it does after one: a leader without a majority steps down anyway, and {@link LookPace} notices
 * one, too. No setting turns it off.
 */
final class PauseMonitor {
    private PauseMonitor() {}

    /** Of a server that has started. */
    static void stop(RaftServer server) {
        try {
            Field field = server.getClass().getDeclaredField("pauseMonitor");
            field.setAccessible(true);
            ((JvmPauseMonitor) field.get(server)).stop();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("not the version of Ratis that this was built with", e);
        }
    }
}
