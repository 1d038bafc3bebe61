package io.ashlar.ops.daemon;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Exporter;
import java.io.IOException;
import java.util.Optional;
import java.util.ServiceLoader;
import javax.management.MBeanServerFactory;

/** Who reads a daemon's metrics: Prometheus at an address, an agent, or nobody so far. */
public final class Scraped {
    private final Optional<HostPort> address;

    /** An agent has started JMX already. */
    private final boolean watched = !MBeanServerFactory.findMBeanServer(null).isEmpty();

    private Optional<Exporter> exporter = Optional.empty();

    /** Before the daemon starts; nothing listens yet. */
    public Scraped(Optional<HostPort> address) {
        this.address = address;
    }

    /**
     * Answers scrapes as long as the part runs, if an address is given; else nothing listens.
     *
     * @param export fills JMX, however often it is run: now for an agent, else for a scrape
     * @throws StorageException if the address cannot be had; the part is closed
     */
    public AutoCloseable around(AutoCloseable part, Runnable export) {
        if (watched) {
            export.run();
        }
        if (address.isEmpty()) {
            return part;
        }
        Export scrapes = open(address.get(), part, export);
        return () -> {
            scrapes.close();
            part.close();
        };
    }

    /** What can wait until the daemon serves. One that could answer no scrape ends here. */
    public void complete(Runnable export) {
        export.run();
        exporter.ifPresent(Exporter::prepare);
    }

    private Export open(HostPort address, AutoCloseable part, Runnable export) {
        exporter = ServiceLoader.load(Exporter.class).findFirst();
        try {
            return exporter.orElseThrow(() ->
                            new StorageException(
                                    ErrorCode.NOT_FOUND,
                                    "--metrics needs ashlar-exporter.jar beside the other jars"))
                    .serve(address.resolve(), export);
        } catch (IOException e) {
            throw closing(
                    part,
                    new StorageException(
                            ErrorCode.IN_USE,
                            "cannot answer scrapes on %s (%s): give --metrics another address"
                                    .formatted(address, e.getMessage()),
                            e));
        } catch (StorageException e) {
            throw closing(part, e);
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
