package io.ashlar.ops.cli.config;

import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.ops.apiclient.relay.RelayClient;
import java.util.List;

/**
 * What {@code ashlar login} saves.
 *
 * @param prefix the token's prefix, which never changes
 * @param authority a fingerprint, the absolute path of a PEM file, or empty for the system's
 *     authorities
 */
public record Login(List<String> urls, String token, String prefix, String authority) {
    /** Returns a client, which the caller closes. */
    public RelayClient connect() {
        return new RelayClient(urls, token, () -> TrustedAuthorities.named(authority));
    }

    /** Returns the URLs, and never the token. */
    @Override
    public String toString() {
        return String.join(",", urls);
    }
}
