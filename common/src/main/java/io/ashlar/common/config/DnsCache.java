package io.ashlar.common.config;

import java.security.Security;

/**
 * Configures the JVM's DNS caches for hosts whose addresses change, such as Kubernetes pods. By
 * default the JVM keeps an address for 30 s and a failed lookup for 10 s, and gRPC adds 30 s.
 */
public final class DnsCache {

    private static final String TTL = "networkaddress.cache.ttl";
    private static final String ONE_SECOND = "1";

    /** While lookups fail, the last address is used for this many seconds. */
    private static final String STALE_SECONDS = "86400";

    private DnsCache() {}

    /**
     * Applies the settings, unless the operator has chosen a TTL. Call it before the process's
     * first lookup, because the JVM reads them only once.
     */
    public static void configure() {
        if (Security.getProperty(TTL) != null
                || System.getProperty("sun.net.inetaddr.ttl") != null) {
            return;
        }
        Security.setProperty(TTL, ONE_SECOND);
        Security.setProperty("networkaddress.cache.negative.ttl", ONE_SECOND);
        Security.setProperty("networkaddress.cache.stale.ttl", STALE_SECONDS);
        System.getProperties().putIfAbsent(TTL, ONE_SECOND); // gRPC reads a system property
    }
}
