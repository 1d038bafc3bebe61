package io.ashlar.metadata.model.replication;

import java.util.Optional;

/**
 * Another cluster, from which this one can pull. One runner at a time serves it, so that one
 * process keeps its bandwidth limit.
 *
 * @param cluster its id, which is recorded at the first contact
 * @param failure why its offers could not be listed or accepted; empty if they could
 */
public record RemoteRow(
        String name, RemoteSettings settings, long runner, String cluster, String failure) {
    public static final int MAX_REMOTES = 32;

    /**
     * Returns the prefix of a token that was issued to a remote. No volume's name can begin with
     * it.
     */
    public static String tokenPrefix(String remote) {
        return "remote/" + remote + "/";
    }

    /** Returns the remote to which a token with this prefix was issued. */
    public static Optional<String> ofTokenPrefix(String prefix) {
        return prefix.matches("remote/[^/]+/")
                ? Optional.of(prefix.split("/", -1)[1])
                : Optional.empty();
    }
}
