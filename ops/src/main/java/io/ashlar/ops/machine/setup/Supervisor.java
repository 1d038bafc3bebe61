package io.ashlar.ops.machine.setup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Path;

/** Runs this machine's daemons, which are named by their commands. */
interface Supervisor {

    /** Starts a daemon unless it runs, and does not wait for it. */
    void start(String daemon) throws IOException;

    /**
     * Returns whether a started daemon has announced that it is ready.
     *
     * @throws StorageException with its last message, if it has exited
     */
    boolean isReady(String daemon) throws IOException;

    /** Returns the file or command that shows a daemon's log. */
    String log(String daemon);

    /** Whether the daemons are kept from writing below this real path. */
    boolean forbids(Path directory);

    default StorageException exited(String daemon, String lastMessage) {
        return new StorageException(
                ErrorCode.IO,
                "'ashlar %s' has exited (%s): see %s, and then repeat this command"
                        .formatted(daemon, lastMessage.strip(), log(daemon)));
    }
}
