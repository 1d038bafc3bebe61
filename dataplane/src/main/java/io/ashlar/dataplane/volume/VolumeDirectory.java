package io.ashlar.dataplane.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import java.net.SocketAddress;
import java.util.List;
import java.util.UUID;

/** The volumes that a front end can export. Thread-safe; replies arrive on any thread. */
public interface VolumeDirectory {

    /** Lists all volumes, ordered by name. */
    void list(Reply<List<ExportInfo>> reply);

    /** Looks up a volume's name and size. Fails with {@code NOT_FOUND} if it does not exist. */
    void find(String name, Reply<ExportInfo> reply);

    /**
     * Opens a volume, taking over its coordination if needed, and replies once it can be served.
     * Fails with {@code NOT_FOUND}, {@code HELD} or {@code UNAVAILABLE} and a message for the
     * client.
     */
    void attach(String name, Reply<AttachedVolume> reply);

    /**
     * Like {@link #attach}, for a client that may write. Without a publication, it fails with
     * {@code IN_USE} while a writer on another machine is attached.
     */
    default void attachWriter(String name, SocketAddress client, Reply<AttachedVolume> reply) {
        attach(name, reply);
    }

    /**
     * Stops reporting a volume's past losses, because all earlier clients of this export have ended
     * (protocol.md, "New clients"). Fails with {@code HELD} if a client of another export may still
     * be due a report.
     */
    default void endLossReports(String name, SocketAddress client, Reply<ExportInfo> reply) {
        find(name, reply);
    }

    /** Answers an owner's request. A directory that records no owners replies with no lines. */
    default void answer(OwnerRequest request, SocketAddress client, Reply<List<String>> reply) {
        reply.done(List.of());
    }

    /**
     * Finds this server's coordinator of a volume, for the runner that has opened its source. Fails
     * with {@code DENIED} unless the token is that of the runner's current claim.
     */
    default void findSourceUser(VolumeId volume, UUID token, Reply<SourceUser> reply) {
        reply.failed(ErrorCode.NOT_FOUND, "no export has an external source");
    }
}
