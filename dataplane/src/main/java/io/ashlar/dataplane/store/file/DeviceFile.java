package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.util.Optional;

/** An open file of a device. Positional; reads and syncs may run beside writes. */
public interface DeviceFile extends ByteSource, ByteSink, AutoCloseable {

    /** Its length now, in bytes. */
    long size() throws IOException;

    /**
     * The same file for bytes that nobody is going to read soon: they may go past the page cache.
     * They need a {@link #sync} like any others. To be asked for as the file is opened: later its
     * name may be another's.
     */
    default WriteBehind uncached() {
        return WriteBehind.through(this);
    }

    /**
     * Has the file system set space aside for bytes that are not written yet; {@code size} stays as
     * it is. False if it has none left; true where it cannot do so, too.
     */
    boolean reserve(long at, long length) throws IOException;

    /**
     * Keeps so many bytes available for overwrites in this device's files, on a file system where
     * those need new space. False while they are not all there: the device then has to count as
     * full. Cheap unless it returned false; {@code bytes} is the same in each call.
     */
    default boolean keepHeadroom(long bytes) {
        return true;
    }

    /** Makes it shorter; what was set aside behind its new end goes, too. */
    void truncate(long length) throws IOException;

    /** How many bytes the file system has given it, those included that were set aside. */
    long reserved();

    /**
     * The same bytes as the disk holds them, past the page cache; this file itself where the file
     * system has no way to tell. For the thread that owns the device.
     */
    ByteSource onDisk();

    /**
     * What the page cache has of the first {@code length} bytes, which need not all be there yet;
     * empty where this system cannot tell. Closed with this file.
     */
    Optional<CachedBytes> cached(long length);

    /** Returns when every write that returned before the call is on stable storage. */
    void sync() throws IOException;

    @Override
    void close() throws IOException;
}
