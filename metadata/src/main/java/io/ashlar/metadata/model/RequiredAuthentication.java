package io.ashlar.metadata.model;

import io.ashlar.metadata.model.Publications.Publication;

/** Records which publications admit their NVMe host only after it has authenticated. */
public final class RequiredAuthentication {

    private RequiredAuthentication() {}

    /** Returns whether the publication's host must authenticate. */
    public static boolean of(Publication row) {
        return StoredNode.of(row).authenticated();
    }

    /** Returns whether the list has a publication of this host that requires authentication. */
    public static boolean of(Publications list, String host) {
        return list.of(host).filter(RequiredAuthentication::of).isPresent();
    }

    /** Returns whether earlier releases cannot parse a node name in the list. */
    public static boolean isRecordedIn(Publications list) {
        return list.rows().stream()
                .anyMatch(row -> {
                    StoredNode stored = StoredNode.of(row);
                    return stored.authenticated()
                            || (stored.subsystem() != 0 && stored.subsystem() != row.number());
                });
    }

    /**
     * Returns a list in which a host's publication has or lacks the requirement.
     *
     * <p>A publication that gains it gets a new number, and keeps its subsystem NQN. The
     * coordinator then fences all its attachments, including those of a server that has not heard
     * of the change.
     *
     * @param changes the change counter of the result
     */
    public static Publications with(
            Publications list, String host, boolean required, long changes) {
        return new Publications(
                changes,
                list.rows().stream()
                        .map(row -> row.node().equals(host) ? with(row, required, changes) : row)
                        .toList());
    }

    private static Publication with(Publication row, boolean required, long changes) {
        long number = required ? changes : row.number();
        StoredNode stored = new StoredNode(row.node(), StoredNode.of(row).subsystem(), required);
        return new Publication(number, stored.text(number), row.readOnly(), row.shared());
    }
}
