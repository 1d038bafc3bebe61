package io.ashlar.ops.daemon;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.metrics.Instances;
import io.ashlar.common.metrics.Meaning;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.work.PeriodicTask;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the expiry of a daemon's certificates as metrics, and reports it to the metadata group:
 * at the start, after a reload, and periodically. A report may block, so it has its own thread.
 */
public final class CertificateReporter {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateReporter.class);
    private static final Duration POLL = Duration.ofSeconds(2);

    /** The metric of one certificate file. */
    record Reading(
            @Meaning("When the certificate in use expires, in seconds since 1970.")
                    long expiryTimestampSeconds) {}

    /** The roles of one process share their metrics, because they may use the same files. */
    private static final Metrics METRICS = new Metrics();

    private static final Instances<Reading> READINGS =
            new Instances<>(METRICS, "certificate", Reading.class);
    private static final Map<DaemonName, List<CertificateExpiry>> SHOWN = new HashMap<>();

    private final DaemonName daemon;
    private final Supplier<List<CertificateExpiry>> inUse;
    private final Supplier<MetadataClient> connect;
    private final Backoff backoff = new Backoff(POLL, CertificateRow.REPORT_INTERVAL);
    private List<CertificateExpiry> seen = List.of();
    private long nextReportAt;

    CertificateReporter(
            DaemonName daemon,
            Supplier<List<CertificateExpiry>> inUse,
            Supplier<MetadataClient> connect) {
        this.daemon = daemon;
        this.inUse = inUse;
        this.connect = connect;
    }

    /** Runs a daemon, and reports its certificates, if it has any, until the daemon returns. */
    public static void during(
            DaemonName daemon,
            List<HostPort> group,
            Optional<TlsFiles> tls,
            Optional<ServerCertificate> https,
            Runnable serve) {
        if (tls.isEmpty() && https.isEmpty()) {
            serve.run();
            return;
        }
        CertificateReporter reporter =
                new CertificateReporter(
                        daemon,
                        () ->
                                Stream.concat(
                                                tls.stream()
                                                        .flatMap(
                                                                files -> files.expiries().stream()),
                                                https.flatMap(ServerCertificate::expiry).stream())
                                        .distinct()
                                        .toList(),
                        () -> new RaftMetadataClient(group, RaftMetadataClient.DEFAULT_LIMIT, tls));
        Runnable step =
                () -> {
                    METRICS.export();
                    reporter.poll(System.nanoTime());
                };
        try (PeriodicTask reports = PeriodicTask.every("report the certificates", POLL, step)) {
            reports.start();
            serve.run();
        } finally {
            show(daemon, List.of());
        }
    }

    private static synchronized void show(DaemonName daemon, List<CertificateExpiry> certificates) {
        SHOWN.put(daemon, certificates);
        READINGS.update(
                SHOWN.values().stream()
                        .flatMap(List::stream)
                        .collect(
                                Collectors.toMap(
                                        CertificateExpiry::file,
                                        one -> new Reading(one.atMillis() / 1000),
                                        BinaryOperator.minBy(
                                                Comparator.comparingLong(
                                                        Reading::expiryTimestampSeconds)))));
    }

    /** Reports if the certificates have changed or a report is due. The clock is monotonic. */
    void poll(long nowNanos) {
        List<CertificateExpiry> current = inUse.get();
        if (!current.equals(seen)) {
            seen = current;
            nextReportAt = nowNanos;
            backoff.reset();
            show(daemon, current);
        }
        if (nowNanos - nextReportAt >= 0) {
            nextReportAt = nowNanos + report(current).toNanos();
        }
    }

    /** Returns the time until the next report. */
    private Duration report(List<CertificateExpiry> current) {
        try (MetadataClient client = connect.get()) {
            Answer answer = client.submit(new Command.ReportCertificates(daemon, current));
            if (answer instanceof Answer.Done) {
                backoff.reset();
                return CertificateRow.REPORT_INTERVAL;
            }
            // Expected until all metadata peers are upgraded.
            LOG.debug("the report of the certificates was refused: {}", answer);
        } catch (RuntimeException e) { // must not end the thread
            LOG.debug("cannot report the certificates", e);
        }
        return backoff.next();
    }
}
