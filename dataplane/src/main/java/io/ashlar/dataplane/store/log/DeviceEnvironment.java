package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.log.format.PageCacheIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a device takes from outside: inputs, so that a test repeats exactly.
 *
 * @param cacheIdentity of what is written and not synced
 * @param salts random numbers
 */
record DeviceEnvironment(PageCacheIdentity cacheIdentity, LongSupplier salts) {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceEnvironment.class);

    /** Those of a directory on this machine. */
    static DeviceEnvironment of(Path directory) throws IOException {
        SecureRandom random = new SecureRandom();
        PageCacheIdentity cacheIdentity = PageCacheIdentity.of(directory);
        if (cacheIdentity.mount().isEmpty()) {
            LOG.warn(
                    "cannot detect remounts of the file system of {}: if that file"
                            + " system fails, restart the machine before using the device again",
                    directory);
        }
        return new DeviceEnvironment(cacheIdentity, random::nextLong);
    }
}
