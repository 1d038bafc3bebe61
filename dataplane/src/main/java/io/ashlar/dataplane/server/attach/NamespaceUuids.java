package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.DiskIdentity;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Finds the UUIDs that volumes show to NVMe hosts. A UUID cannot change while its volume is
 * published to a host. Thread-safe; replies arrive on any thread.
 */
final class NamespaceUuids {
    private final Function<Query, Answer> metadata;

    NamespaceUuids(Function<Query, Answer> metadata) {
        this.metadata = metadata;
    }

    /** Asks the metadata group. Every failure makes the host try again. */
    void read(SubsystemNqn subsystem, Reply<UUID> reply) {
        Thread.startVirtualThread(() -> {
            VolumeId volume = subsystem.volume();
            Optional<UUID> uuid;
            try {
                uuid =
                        Rejections.expect(
                                        metadata.apply(new Query.ReadIdentity(volume)),
                                        Answer.Identity.class)
                                .adopted()
                                .map(DiskIdentity::uuid);
            } catch (StorageException e) {
                reply.failed(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()));
                return;
            }
            reply.done(uuid.orElseGet(subsystem::namespaceUuid));
        });
    }
}
