package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.log.format.PageCacheIdentity;
import io.ashlar.dataplane.store.log.state.MapMemory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The values that a device takes from its environment. Tests supply fixed values to make runs
 * repeatable.
 *
 * @param cacheIdentity the identity of the current page cache, which changes at a reboot or remount
 * @param salts the source of the random number (salt) that each log segment gets, and that all
 *     records in the segment repeat
 * @param mapMemory the memory for block map pages, which other devices may share
 */
record DeviceEnvironment(PageCacheIdentity cacheIdentity, LongSupplier salts, MapMemory mapMemory) {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceEnvironment.class);

    /** Returns the real environment of the device in a directory. */
    static DeviceEnvironment of(Path directory, MapMemory mapMemory) throws IOException {
        SecureRandom random = new SecureRandom();
        PageCacheIdentity cacheIdentity = PageCacheIdentity.of(directory);
        if (cacheIdentity.mount().isEmpty()) {
            LOG.warn(
                    "cannot detect remounts of the file system of {}: if that file"
                            + " system fails, restart the machine before using the device again",
                    directory);
        }
        return new DeviceEnvironment(cacheIdentity, random::nextLong, mapMemory);
    }
}
