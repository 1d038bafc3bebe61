package io.ashlar.ops.cli.config;

import io.ashlar.metadata.raft.PeerAddress;

/**
 * The validated text of {@code --peers}. Validating it during option parsing lets an error name the
 * line of a configuration file.
 */
public record PeerList(String text) {

    /**
     * Validates a list of {@code ID@HOST:PORT}.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static PeerList parse(String text) {
        PeerAddress.parseList(text);
        return new PeerList(text);
    }

    @Override
    public String toString() {
        return text;
    }
}
