package io.ashlar.ops.cli.config;

import io.ashlar.metadata.raft.PeerAddress;

/**
 * The peers of a metadata group as {@code --peers} has them: a mistake is told where it stands, in
 * a file as well.
 */
public record PeerList(String text) {

    /**
     * Checks a list.
     *
     * @throws IllegalArgumentException naming what is wrong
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
