package io.ashlar.ops.daemon;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Exporter;
import java.io.IOException;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import javax.management.MBeanServerFactory;

/** Who reads a daemon's metrics: Prometheus at an address, an agent, or nobody so far. */
public final class Scraped {
    private final Optional<HostPort> address;
    private final boolean watched;
    private final Supplier<Optional<Exporter>> exporter;

    /** Loads what they need beside the daemon's start; nothing listens yet. */
    public Scraped(Optional<HostPort> address) {
        this.address = address;
        // An agent has started JMX already.
        this.watched = address.isPresent() || !MBeanServerFactory.findMBeanServer(null).isEmpty();
        this.exporter =
                address.isPresent()
                        ? Preloading.ahead(() -> ServiceLoader.load(Exporter.class).findFirst())
                        : Optional::empty;
    }

    /**
     * Fills JMX now if anybody watches. Whoever attaches later takes longer than that.
     *
     * @return what is left to do when the daemon is ready
     */
    public Runnable exportInTime(Runnable export) {
        if (!watched) {
            return export;
        }
        export.run();
        return () -> {};
    }

    /**
     * Answers scrapes as long as the part runs, if an address is given; else nothing listens.
     *
     * @throws StorageException if the address cannot be had; the part is closed
     */
    public AutoCloseable around(AutoCloseable part) {
        if (address.isEmpty()) {
            return part;
        }
        Export export = open(address.get(), part);
        return () -> {
            export.close();
            part.close();
        };
    }

    private Export open(HostPort address, AutoCloseable part) {
        try {
            return exporter.get()
                    .orElseThrow(() ->
                            new StorageException(
                                    ErrorCode.NOT_FOUND,
                                    "--metrics needs ashlar-exporter.jar beside the other jars"))
                    .serve(address.resolve());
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
