package io.ashlar.metadata.model.replication;

import io.ashlar.common.value.Copy;
import java.util.List;

/**
 * How the runners reach another cluster, and create replicas of its volumes. The files are on the
 * runners.
 *
 * @param urls the addresses of its API instances
 * @param caFile empty for the system's certificate authorities
 * @param masterKeyFile empty if no encrypted volume can be replicated
 * @param bytesPerSecond the limit on the compressed data of all groups; 0 for none
 * @param mirrors the number of mirrors of a new replica; 0 for as many as its primary has
 * @param keep the number of points that a new replica retains
 */
public record RemoteSettings(
        List<String> urls,
        String tokenFile,
        String caFile,
        String masterKeyFile,
        long bytesPerSecond,
        int mirrors,
        int keep) {
    /** Begins a {@code tokenFile} that is no path, but the encrypted token. */
    public static final String SEALED = "sealed:";

    /** Copies the list. */
    public RemoteSettings {
        urls = List.copyOf(urls);
    }

    /** Whether the token is in the tables, and not in a file. */
    public boolean hasSealedToken() {
        return tokenFile.startsWith(SEALED);
    }

    /** Returns the settings as users may see them. */
    public RemoteSettings withoutSecret() {
        return Copy.of(RemoteSettings.class, this)
                .with(RemoteSettings::tokenFile, hasSealedToken() ? "" : tokenFile)
                .build();
    }
}
