package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.util.Optional;

/**
 * The files of one device. All of the store's disk I/O goes through this interface, so tests can
 * simulate a crash after any operation and drop the unsynced writes.
 */
public interface DeviceFiles extends AutoCloseable {

    /** Returns whether the file exists. */
    boolean exists(String name) throws IOException;

    /** Opens a file, or returns empty if it does not exist. */
    Optional<DeviceFile> open(String name) throws IOException;

    /** Creates or truncates a file. Its directory entry is durable after {@link #syncNames}. */
    DeviceFile create(String name) throws IOException;

    /** Syncs the directory, which makes the entries of all created files durable. */
    void syncNames() throws IOException;

    /** Returns the device's location, for use in messages. */
    String place();

    /** Closes all open files and releases the device's lock. */
    @Override
    void close() throws IOException;
}
