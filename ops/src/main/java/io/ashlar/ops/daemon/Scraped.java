package io.ashlar.ops.daemon;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Exporter;
import io.ashlar.common.metrics.Readiness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.management.MBeanServerFactory;

/**
 * Exposes a daemon's metrics. They are always exported through JMX, and are also served to
 * Prometheus over HTTP if an address is given. That address also answers liveness and readiness
 * probes.
 */
public final class Scraped {
    private record Listener(Exporter exporter, Export scrapes) {}

    private final Optional<HostPort> address;
    private final Predicate<String> own;
    private final Lifecycle lifecycle;
    private volatile Optional<Listener> listener = Optional.empty();
    private volatile Readiness readiness = Readiness.ALWAYS;

    /** Present once the daemon has started. */
    private volatile Optional<Runnable> registerMetrics = Optional.empty();

    /** Whether a Java agent has already started JMX. */
    private final boolean watched = !MBeanServerFactory.findMBeanServer(null).isEmpty();

    /**
     * Creates the endpoint without listening yet. It must be created before the daemon starts, to
     * detect whether a Java agent has started JMX.
     */
    public Scraped(Optional<HostPort> address) {
        this(address, _ -> true, Lifecycle.OWN_PROCESS);
    }

    /** For a daemon that may share its process: serves the metrics whose names are {@code own}. */
    public Scraped(Optional<HostPort> address, Predicate<String> own, Lifecycle lifecycle) {
        this.address = address;
        this.own = own;
        this.lifecycle = lifecycle;
    }

    /**
     * Starts a daemon while the probes are already answered, because a start may wait indefinitely
     * and must not fail a liveness probe.
     *
     * @param waiting the reason that the readiness probe gives until {@link #serve} is called
     * @throws StorageException if the endpoint cannot be started
     */
    public <T> T start(String waiting, Supplier<T> daemon) {
        readiness = () -> Optional.of(waiting);
        listen();
        try {
            return daemon.get();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Like {@link Daemon#serve}, and also serves metrics if an address is given.
     *
     * @param export registers the metrics with JMX and must be idempotent. It runs at once if an
     *     agent is present, otherwise at the first scrape or when the part is ready.
     * @throws StorageException if the endpoint cannot be started; the part is closed
     */
    public void serve(String name, Optional<Path> readyFile, AutoCloseable part, Runnable export) {
        serve(name, readyFile, part, export, Readiness.ALWAYS);
    }

    /** Also answers the readiness probe with the given check. */
    public void serve(
            String name,
            Optional<Path> readyFile,
            AutoCloseable part,
            Runnable export,
            Readiness check) {
        if (watched) {
            export.run();
        }
        registerMetrics = Optional.of(export);
        readiness = check;
        try {
            listen();
        } catch (StorageException e) {
            throw closing(part, e);
        }
        Daemon.serve(
                name,
                readyFile,
                () -> {
                    close();
                    part.close();
                },
                lifecycle,
                () -> {
                    export.run();
                    listener.ifPresent(open -> open.exporter().prepare());
                });
    }

    /** Closes the endpoint of a daemon that will not {@link #serve}. */
    public void close() {
        listener.ifPresent(open -> open.scrapes().close());
    }

    private void listen() {
        if (address.isPresent() && listener.isEmpty()) {
            Exporter exporter = exporter();
            listener = Optional.of(new Listener(exporter, listen(exporter, address.get())));
        }
    }

    private static Exporter exporter() {
        return ServiceLoader.load(Exporter.class)
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "--metrics needs ashlar-exporter.jar beside the other jars"));
    }

    private Export listen(Exporter exporter, HostPort address) {
        try {
            return exporter.serve(
                    address.resolve(),
                    () -> registerMetrics.ifPresent(Runnable::run),
                    () -> registerMetrics.isPresent(),
                    () -> readiness.obstacle(),
                    own);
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
