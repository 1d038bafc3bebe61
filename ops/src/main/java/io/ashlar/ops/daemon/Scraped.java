package io.ashlar.ops.daemon;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Exporter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import javax.management.MBeanServerFactory;

/**
 * Exposes a daemon's metrics. They are always exported through JMX, and are also served to
 * Prometheus over HTTP if an address is given.
 */
public final class Scraped {
    private final Optional<HostPort> address;

    /** Whether a Java agent has already started JMX. */
    private final boolean watched = !MBeanServerFactory.findMBeanServer(null).isEmpty();

    /**
     * Creates the endpoint without listening yet. It must be created before the daemon starts, to
     * detect whether a Java agent has started JMX.
     */
    public Scraped(Optional<HostPort> address) {
        this.address = address;
    }

    /**
     * Like {@link Daemon#serve}, and also serves metrics if an address is given.
     *
     * @param export registers the metrics with JMX and must be idempotent. It runs at once if an
     *     agent is present, otherwise at the first scrape or when the part is ready.
     * @throws StorageException if the endpoint cannot be started; the part is closed
     */
    public void serve(String name, Optional<Path> readyFile, AutoCloseable part, Runnable export) {
        if (watched) {
            export.run();
        }
        if (address.isEmpty()) {
            Daemon.serve(name, readyFile, part, export);
            return;
        }
        Exporter exporter;
        Export scrapes;
        try {
            exporter = exporter();
            scrapes = listen(exporter, address.get(), export);
        } catch (StorageException e) {
            throw closing(part, e);
        }
        AutoCloseable both =
                () -> {
                    scrapes.close();
                    part.close();
                };
        Daemon.serve(
                name,
                readyFile,
                both,
                () -> {
                    export.run();
                    exporter.prepare();
                });
    }

    private static Exporter exporter() {
        return ServiceLoader.load(Exporter.class)
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "--metrics needs ashlar-exporter.jar beside the other jars"));
    }

    private static Export listen(Exporter exporter, HostPort address, Runnable export) {
        try {
            return exporter.serve(address.resolve(), export);
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "cannot serve metrics on %s (%s): give --metrics another address"
                            .formatted(address, e.getMessage()),
                    e);
        }
    }

    private static StorageException closing(AutoCloseable part, StorageException why) {
        try {
            part.close();
        } catch (Exception e) { // the contract of AutoCloseable
            why.addSuppressed(e);
        }
        return why;
    }
}
