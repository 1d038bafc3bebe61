package io.ashlar.common.metrics;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Answers scrapers over HTTP with what this process exports through JMX. Found as a service, so
 * that only the module that implements it knows the scraper's libraries.
 */
public interface Exporter {

    /**
     * Listens on that address alone, until closed.
     *
     * @param fill returns when JMX has the metrics; called before a scrape is answered
     * @throws IOException if the address cannot be had
     */
    Export serve(InetSocketAddress address, Runnable fill) throws IOException;

    /** Does now what the first scrape would have to, and fails as that would. */
    void prepare();
}
