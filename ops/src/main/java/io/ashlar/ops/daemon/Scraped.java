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

/** Who reads a daemon's metrics: Prometheus at an address, an agent, or nobody so far. */
public final class Scraped {
    private final Optional<HostPort> address;

    /** An agent has started JMX already. */
    private final boolean watched = !MBeanServerFactory.findMBeanServer(null).isEmpty();

    /** Before the daemon starts; nothing listens yet. */
    public Scraped(Optional<HostPort> address) {
        this.address = address;
    }

    /**
     * As {@link Daemon#serve}, and answers scrapes meanwhile if an address is given.
     *
     * @param export fills JMX, however often it is run: at once for an agent, else for the first
     *     scrape or when the part serves
     * @throws StorageException if no scrape could be answered; the part is closed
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
