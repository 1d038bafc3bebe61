package io.ashlar.ops.cluster;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;

/** Waits until a volume's coordinator has applied a change to the volume's metadata. */
public final class CoordinatorRefresh {

    /**
     * How long to wait for the coordinator. It normally polls its volumes' metadata about once a
     * second, and applies a change in milliseconds.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private CoordinatorRefresh() {}

    /**
     * Polls until the change is applied, and returns the volume's state then.
     *
     * @param changed the metadata group's answer to the change
     */
    public static VolumeView await(MetadataClient metadata, VolumeView changed) {
        VolumeView now = changed;
        Polling polling = Polling.quick();
        while (now.volume().outgrown()) {
            if (!polling.pauseWithin(TIMEOUT)) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "volume '%s' was changed, but its coordinator on server '%s' has not applied the change after %d s: check that the server is healthy"
                                .formatted(
                                        now.volume().name(),
                                        now.volume().lease().holder().orElseThrow().server(),
                                        TIMEOUT.toSeconds()));
            }

            now = metadata.volume(changed.volume().id());
        }
        return now;
    }
}
