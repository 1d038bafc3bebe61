package io.ashlar.metadata.model;

import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SubsystemNqn;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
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
     * @param owner empty if an operator or a platform has made the publication
     */
    public record Publication(
            long number, String node, boolean readOnly, boolean shared, Optional<Owner> owner) {
        /** Says that it keeps others from a volume, and how to end that. */
        public String obstacle(String volume) {
            return owner.map(holder ->
                            "volume '%s' is in use by %s: stop using it there, or run 'ashlar release %1$s'"
                                    .formatted(volume, holder.description()))
                    .orElse(
                            "volume '%s' is published to node '%s'; run 'ashlar volume unpublish' first"
                                    .formatted(volume, node()));
        }

        /** Returns the node's name. The stored name can have a suffix, which this omits. */
        @Override
        public String node() {
            return StoredNode.of(this).node();
        }

        /** Returns the name of its machine, as far as the node's name tells. */
        public String machine() {
            return owner.map(holder -> holder.opener().host())
                    .or(() -> NodeNqn.nodeName(node()))
                    .orElse(node().replaceFirst("^" + NodeNqn.NBD_PREFIX, ""));
        }

        /** Returns the name to store, and to construct an equal publication with. */
        public String storedNode() {
            return node;
        }

        /** Whether its NVMe host is admitted only after it has authenticated. */
        public boolean requiresAuthentication() {
            return StoredNode.of(this).authenticated();
        }

        /** Whether its subsystem's NQN has a number, which no ended publication had. */
        public boolean isNumbered() {
            return StoredNode.of(this).subsystem() != 0;
        }

        /** Returns the NQN under which its host uses a volume or snapshot. */
        public PublicationNqn nqn(SubsystemNqn base) {
            return new PublicationNqn(base, StoredNode.of(this).subsystem());
        }

        private Publication withAuthentication(boolean required, long changes) {
            long next = required ? changes : number;
            StoredNode stored = new StoredNode(node(), StoredNode.of(this).subsystem(), required);
            return new Publication(next, stored.text(next), readOnly, shared, owner);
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

    /** Returns the publications that have an owner. */
    public List<Publication> owned() {
        return ownedBy(_ -> true);
    }

    /** Returns the publications whose owners pass a test. */
    public List<Publication> ownedBy(Predicate<Opener> test) {
        return rows.stream()
                .filter(row -> row.owner().map(Owner::opener).filter(test).isPresent())
                .toList();
    }

    /** Says which publication keeps others from a volume, if there is one. */
    public Optional<String> obstacle(String volume) {
        return rows.stream().findFirst().map(row -> row.obstacle(volume));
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
        return with(new Publication(changes + 1, node, readOnly, shared, Optional.empty()));
    }

    /** Returns a copy with a new owner. */
    public Publications with(Owner owner) {
        return with(new Publication(changes + 1, owner.node(), false, false, Optional.of(owner)));
    }

    private Publications with(Publication added) {
        return new Publications(
                changes + 1, Stream.concat(rows.stream(), Stream.of(added)).toList());
    }

    /**
     * Returns whether a new publication needs a numbered subsystem, because it could otherwise
     * admit the writes of an ended one. The list does not record which nodes had those. A
     * Kubernetes node has the number in its own NQN.
     *
     * @param rewriteChanges the changes of the list that only rewrites are known to have made
     */
    public boolean needsNumber(long rewriteChanges, String node, boolean readOnly) {
        boolean anyEnded = changes - rewriteChanges > rows.size();
        return anyEnded && !readOnly && isHost(node) && !NodeNqn.isNodeId(node);
    }

    /** Returns a copy with a new writable publication that has a numbered subsystem. */
    public Publications withNumbered(String host, boolean shared) {
        long number = changes + 1;
        return with(new StoredNode(host, number, false).text(number), false, shared);
    }

    /** Returns whether this host has a publication that requires authentication. */
    public boolean requiresAuthentication(String host) {
        return of(host).filter(Publication::requiresAuthentication).isPresent();
    }

    /** Returns whether a stored node name shows that authentication is or was required. */
    public boolean recordsAuthentication() {
        return rows.stream()
                .anyMatch(row -> {
                    StoredNode stored = StoredNode.of(row);
                    return stored.authenticated()
                            || (stored.subsystem() != 0 && stored.subsystem() != row.number());
                });
    }

    /**
     * Returns a copy in which a host's publication requires authentication, or does not.
     *
     * <p>A publication that gains the requirement gets a new number, and keeps its subsystem NQN.
     * The coordinator then fences all its attachments, including those of a server that has not
     * heard of the change.
     *
     * @param next the change counter of the result
     */
    public Publications withAuthentication(String host, boolean required, long next) {
        return new Publications(
                next,
                rows.stream()
                        .map(row ->
                                row.node().equals(host)
                                        ? row.withAuthentication(required, next)
                                        : row)
                        .toList());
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
