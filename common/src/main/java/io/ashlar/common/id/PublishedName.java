package io.ashlar.common.id;

import java.util.Optional;

/**
 * The export name {@code VOLUME:NUMBER}, with which a node attaches a volume that is published to
 * it. The number identifies the node's publication.
 *
 * @param number the publication's number, above zero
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

    @Override
    public String toString() {
        return volume + ":" + number;
    }
}
