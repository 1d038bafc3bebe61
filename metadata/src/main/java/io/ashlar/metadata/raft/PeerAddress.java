package io.ashlar.metadata.raft;

import static java.util.stream.Collectors.joining;

import io.ashlar.common.config.HostPort;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name and address of a metadata peer, written as {@code id@host:port}.
 *
 * @param id a name that is unique in the group: 1 to 63 characters of {@code a-z 0-9 -}
 * @param address where the peer listens for other peers and for clients
 */
public record PeerAddress(String id, HostPort address) {

    private static final Pattern PEER = Pattern.compile("([^@]*)@(.+:\\d+)");
    private static final Pattern ID = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");

    /** Checks the id. */
    public PeerAddress {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException(
                    "peer id '" + id + "' must be 1 to 63 of a-z, 0-9 and '-'");
        }
    }

    /**
     * Parses {@code id@host:port,id@host:port,...}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static List<PeerAddress> parseList(String text) {
        return Arrays.stream(text.split(",", -1)).map(PeerAddress::parse).toList();
    }

    /**
     * Parses {@code id@host:port}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static PeerAddress parse(String text) {
        Matcher parts = PEER.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not id@host:port");
        }
        return new PeerAddress(parts.group(1), HostPort.parse(parts.group(2)));
    }

    /** The inverse of {@link #parseList}. */
    static String format(List<PeerAddress> peers) {
        return peers.stream().map(PeerAddress::toString).collect(joining(","));
    }

    @Override
    public String toString() {
        return id + "@" + address;
    }

    /**
     * Returns the address in {@code id@host:port}. A leader omits the ids that it does not know.
     */
    public static HostPort addressOf(String name) {
        return HostPort.parse(name.substring(name.indexOf('@') + 1));
    }
}
