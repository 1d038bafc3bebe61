package io.ashlar.common.id;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host NQN with which a Kubernetes node uses one publication: the node's id, a colon, and the
 * publication's number. A kernel reconnects by itself and then repeats its queued writes, so the
 * NQN of a revoked publication must not match a later one. {@link PublishedName} does the same for
 * NBD.
 *
 * @param node the id to which the volume is published
 * @param number the number of the publication, above zero
 */
public record NodeNqn(String node, long number) {

    /** Begins the id of a Kubernetes node that uses NBD, before its name. */
    public static final String NBD_PREFIX = "node:";

    private static final String PREFIX = "nqn.2026-12.io.ashlar:node:";

    /** What fits into an NQN with any number, and into the kernel's comma-separated options. */
    private static final Pattern NODE =
            Pattern.compile(Pattern.quote(PREFIX) + "[A-Za-z0-9._-]{1,177}");

    private static final Pattern FORM = Pattern.compile("(" + NODE + "):([1-9][0-9]{0,17})");

    /** Returns the id of the node with this name, or empty if the name cannot be part of an NQN. */
    public static Optional<String> nodeId(String name) {
        return Optional.of(PREFIX + name).filter(NodeNqn::isNodeId);
    }

    /** Returns the name of the node with this id, or empty if it is no such id. */
    public static Optional<String> nodeName(String id) {
        return Optional.of(id).filter(NodeNqn::isNodeId).map(_ -> id.substring(PREFIX.length()));
    }

    /** Returns whether {@link #nodeId} can return this text. */
    public static boolean isNodeId(String text) {
        return NODE.matcher(text).matches();
    }

    /** Parses the output of {@link #toString}, or returns empty for the NQN of any other host. */
    public static Optional<NodeNqn> parse(String hostNqn) {
        Matcher parts = FORM.matcher(hostNqn);
        return parts.matches()
                ? Optional.of(new NodeNqn(parts.group(1), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    /** Returns the name under which a host has its publications and secrets. */
    public static String withoutNumber(String hostNqn) {
        return parse(hostNqn).map(NodeNqn::node).orElse(hostNqn);
    }

    @Override
    public String toString() {
        return node + ":" + number;
    }
}
