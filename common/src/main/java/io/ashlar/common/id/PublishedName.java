package io.ashlar.common.id;

import java.util.Optional;

/**
 * An NBD export name of the form {@code VOLUME:NUMBER}. A node (a client machine) that was granted
 * access to a volume attaches it under this name. Such a grant is called a publication.
 *
 * @param number the number that identifies the node's publication, above zero
 */
public record PublishedName(String volume, long number) {

    /** Parses an export name, or returns empty if it does not have this form. */
    public static Optional<PublishedName> of(String name) {
        int at = name.lastIndexOf(':');
        String number = name.substring(at + 1);
        return at < 0 || !number.matches("[1-9][0-9]{0,17}")
                ? Optional.empty()
                : Optional.of(new PublishedName(name.substring(0, at), Long.parseLong(number)));
    }

    /** Returns the number of the publication that an export names, or 0 if it names none. */
    public static long numberOf(String export) {
        return of(export).map(PublishedName::number).orElse(0L);
    }

    /** Returns an export's name without the number of a publication. */
    public static String volumeOf(String export) {
        return of(export).map(PublishedName::volume).orElse(export);
    }

    @Override
    public String toString() {
        return volume + ":" + number;
    }
}
