package io.ashlar.dataplane.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.VolumeId;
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
     * Stops reporting a volume's past losses, because all earlier clients of this export have ended
     * (protocol.md, "New clients"). Fails with {@code HELD} if a client of another export may still
     * be due a report.
     */
    default void endLossReports(String name, Reply<ExportInfo> reply) {
        find(name, reply);
    }

    /**
     * Makes an opener the owner of a volume (protocol.md, "Owners"), and replies with the export
     * that it must attach. That is the volume's name if owners are not recorded. Fails with {@code
     * IN_USE} if another client has the volume.
     */
    default void take(String volume, Opener opener, boolean shared, Reply<String> export) {
        export.done(volume);
    }

    /**
     * Ends the publication that an export names, if this opener owns it. Replies with the volume's
     * name.
     */
    default void release(String export, Opener opener, Reply<String> volume) {
        volume.done(export);
    }

    /**
     * Finds this server's coordinator of a volume, for the runner that has opened its source. Fails
     * with {@code DENIED} unless the token is that of the runner's current claim.
     */
    default void findSourceUser(VolumeId volume, UUID token, Reply<SourceUser> reply) {
        reply.failed(ErrorCode.NOT_FOUND, "no export has an external source");
    }
}
