package io.ashlar.metadata.model;

import io.ashlar.metadata.model.Publications.Publication;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a publication's stored node name. What a server must enforce for an NVMe host is a
 * suffix of that name, which no host can have in its NQN. A server of an earlier release would
 * ignore a separate field, and admit the host. With the suffix, it finds no publication for it.
 *
 * @param subsystem the number in the subsystem's NQN; 0 for none
 * @param authenticated whether the host must authenticate
 */
record StoredNode(String node, long subsystem, boolean authenticated) {

    private static final Pattern FORM =
            Pattern.compile(
                    "(nqn\\.\\S+)( \\(numbered subsystem(?: ([0-9]{1,18}))?\\))?( \\(authenticated\\))?");

    static StoredNode of(Publication row) {
        String stored = row.storedNode();
        if (stored.endsWith(")")) {
            Matcher parts = FORM.matcher(stored);
            if (parts.matches()) {
                long implied = parts.group(2) == null ? 0 : row.number();
                return new StoredNode(
                        parts.group(1),
                        parts.group(3) == null ? implied : Long.parseLong(parts.group(3)),
                        parts.group(4) != null);
            }
        }
        return new StoredNode(stored, 0, false);
    }

    /** Returns the name to store in the publication with this number. */
    String text(long number) {
        String other = subsystem == number ? "" : " " + subsystem;
        return node
                + (subsystem == 0 ? "" : " (numbered subsystem" + other + ")")
                + (authenticated ? " (authenticated)" : "");
    }
}
