package io.ashlar.metadata.model.replication;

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
    /** Copies the list. */
    public RemoteSettings {
        urls = List.copyOf(urls);
    }
}
