package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.Set;

/** Passes a client's requests to take or release a volume on to the metadata group. They block. */
record OwnerRequests(MetadataClient metadata) {
    /** Long enough for the leader to learn that a client has just disconnected. */
    private static final Duration CLIENTS_TIMEOUT = Duration.ofSeconds(5);

    /** Returns the export that the opener must attach. */
    String take(String volume, Opener opener, boolean shared) {
        if (!metadata.ask(new Query.ShowVersions(), Answer.Versions.class)
                .clusterVersion()
                .isAtLeast(ClusterVersion.V0_4_0)) {
            return volume;
        }
        Command take = new Command.TakeVolume(find(volume).id(), opener, shared);
        try {
            VolumeRow taken =
                    Polling.retry(
                            CLIENTS_TIMEOUT,
                            Set.of(ErrorCode.CONFLICT, ErrorCode.UNAVAILABLE),
                            () -> metadata.submit(take, Answer.Volume.class).view().volume());
            return new PublishedName(
                            volume,
                            taken.publications().ownedBy(opener::equals).getFirst().number())
                    .toString();
        } catch (StorageException e) {
            throw e.code() == ErrorCode.CONFLICT
                    ? new StorageException(ErrorCode.IN_USE, String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    /** Checks the opener too, because a new volume with the same name uses the same numbers. */
    String release(String volume, long number, Opener opener) {
        VolumeRow row = find(volume);
        for (Publication own : row.publications().ownedBy(opener::isSameDevice)) {
            if (own.number() == number) {
                metadata.submit(
                        new Command.UnpublishVolume(row.name(), own.node(), number),
                        Answer.Volume.class);
            }
        }
        return volume;
    }

    private VolumeRow find(String volume) {
        Query query = new Query.ShowVolume(volume, /* retained= */ false, /* former= */ true);
        return metadata.ask(query, Answer.Volume.class).view().volume();
    }
}
