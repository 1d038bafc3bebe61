package io.ashlar.dataplane.volume;

import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.SnapshotId;
import java.util.UUID;

/**
 * What a host asks the metadata group about the volumes that it owns, through any server (nbd.md,
 * "Owners"). The answer is a list of lines, each of which begins with an export name.
 */
public sealed interface OwnerRequest {

    /** A request for which the host needs write access to an export. */
    sealed interface OfExport extends OwnerRequest {
        String export();
    }

    /**
     * Makes the opener the volume's owner. The answer is the export that it must attach, or empty
     * if the volume gets no owner. Fails with {@code IN_USE} if another client has it.
     *
     * @param migration whether the opener is the destination of a live migration
     */
    record Take(String export, Opener opener, boolean migration) implements OfExport {}

    /**
     * Ends the grant that the export names, if the opener's device has it. With a volume's name, it
     * ends the grant that this opener's own request has made, whose answer may have been lost.
     */
    record Release(String export, Opener opener) implements OfExport {}

    /** Announces that a guest that uses the volume is about to migrate to the client's machine. */
    record ExpectMigration(String export) implements OfExport {}

    /**
     * Waits a few seconds for snapshots that a machine must freeze volumes for. Each line of the
     * answer has a grant, the volume's id, the snapshot's id and its group's id.
     */
    record AwaitFreezes(UUID boot) implements OwnerRequest {}

    /**
     * Reports a step of a freeze. The report of {@link Consistency#FROZEN} succeeds only when the
     * snapshot is taken.
     */
    record ReportFreeze(String export, SnapshotId snapshot, Consistency next, String failure)
            implements OfExport {}
}
