package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes of one file that the kernel carries out by itself, in any order. One thread at a time. */
interface WriteQueue extends AutoCloseable {

    /** So many may be under way. */
    int DEPTH = 64;

    /** Hears of the writes that have ended. */
    interface Listener {
        /**
         * The write to this place is over.
         *
         * @param written how many of its bytes, from the first on; negative if it failed
         */
        void ended(long at, long written);
    }

    /** Of the places where a write can begin, in bytes. */
    default int alignment() {
        return 1;
    }

    /** Begins to write what remains in {@code source}, which is direct; false if it cannot. */
    boolean begin(ByteBuffer source, long at);

    /** Makes the file long enough for these bytes, with zeros; false if it cannot. */
    boolean extend(long at, long length);

    /** Tells of those that have ended; with {@code wait} after one has, or a signal came. */
    void collect(boolean wait, Listener listener) throws IOException;

    /** Returns when all have ended. */
    @Override
    void close();
}
