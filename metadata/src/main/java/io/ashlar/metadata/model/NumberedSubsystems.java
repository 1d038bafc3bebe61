package io.ashlar.metadata.model;

import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.metadata.model.Publications.Publication;

/**
 * Decides and records which publications have their number in the subsystem's NQN ({@link
 * PublicationNqn}).
 *
 * <p>The record is a suffix of the stored node name ({@link StoredNode}). A server of an earlier
 * release would otherwise admit the host under the NQN of an ended publication.
 */
public final class NumberedSubsystems {

    private NumberedSubsystems() {}

    /**
     * Returns whether a new publication could otherwise admit the writes of an ended one. The list
     * does not record which nodes had those. A Kubernetes node has the number in its own NQN.
     *
     * @param rewriteChanges the changes of the list that only rewrites are known to have made
     */
    public static boolean isNeeded(
            Publications before, long rewriteChanges, String node, boolean readOnly) {
        boolean anyEnded = before.changes() - rewriteChanges > before.rows().size();
        return anyEnded && !readOnly && Publications.isHost(node) && !NodeNqn.isNodeId(node);
    }

    /** Returns a copy with a new writable publication that has a numbered subsystem. */
    public static Publications with(Publications before, String host, boolean shared) {
        long number = before.changes() + 1;
        return before.with(new StoredNode(host, number, false).text(number), false, shared);
    }

    public static boolean isNumbered(Publication row) {
        return StoredNode.of(row).subsystem() != 0;
    }

    /** Returns the NQN under which a publication's host uses a volume or snapshot. */
    public static PublicationNqn nqn(SubsystemNqn base, Publication row) {
        return new PublicationNqn(base, StoredNode.of(row).subsystem());
    }
}
