package io.ashlar.metadata.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The list of nodes (client machines) that were granted access to a volume. Each grant is called a
 * publication. If the list is not empty, only these nodes may use the volume. A coordinator uses
 * the same list for its whole lease epoch, so a change makes it start a new epoch.
 *
 * @param changes a counter that increases with each change of the list; a new publication uses the
 *     new value as its id
 */
public record Publications(long changes, List<Publication> rows) {

    /** The list of a volume that was never published. It restricts no client. */
    public static final Publications NONE = new Publications(0, List.of());

    /** The maximum number of publications of a volume. */
    public static final int MOST = 1000;

    /**
     * A node's permission to use the volume.
     *
     * @param number the id that the node's clients present when they attach; it is never reused
     * @param shared whether other nodes may use the volume at the same time
     */
    public record Publication(long number, String node, boolean readOnly, boolean shared) {

        /** Returns the node's name. The stored name can have a suffix, which this omits. */
        @Override
        public String node() {
            return StoredNode.of(this).node();
        }

        /** Returns the name to store, and to construct an equal publication with. */
        public String storedNode() {
            return node;
        }
    }

    /** Copies the list. */
    public Publications {
        rows = List.copyOf(rows);
    }

    /** Whether a node is an NVMe host, whose name is its NVMe qualified name (NQN). */
    public static boolean isHost(String node) {
        return node.startsWith("nqn.");
    }

    /** Whether there are several, which must each be told of lost writes. */
    public boolean several() {
        return rows.size() > 1;
    }

    /** Returns the publications whose nodes are NVMe hosts. */
    public List<Publication> hosts() {
        return rows.stream().filter(row -> isHost(row.node())).toList();
    }

    /** Returns the publication of a node, if it has one. */
    public Optional<Publication> of(String node) {
        return rows.stream().filter(row -> row.node().equals(node)).findFirst();
    }

    /** Returns whether the publication with this number exists and is read-only. */
    public boolean isReadOnly(long number) {
        return rows.stream().anyMatch(row -> row.number() == number && row.readOnly());
    }

    /** Returns a copy with a new publication. */
    public Publications with(String node, boolean readOnly, boolean shared) {
        Publication added = new Publication(changes + 1, node, readOnly, shared);
        return new Publications(
                changes + 1, Stream.concat(rows.stream(), Stream.of(added)).toList());
    }

    /** Returns a copy without this node. */
    public Publications without(String node) {
        return new Publications(
                changes + 1, rows.stream().filter(row -> !row.node().equals(node)).toList());
    }

    /** Returns a copy without any publication. */
    public Publications empty() {
        return new Publications(changes + 1, List.of());
    }
}
