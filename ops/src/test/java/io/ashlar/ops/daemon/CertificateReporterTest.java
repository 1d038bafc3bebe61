package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CertificateReporterTest {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final MemoryCluster catalog = new MemoryCluster(() -> 1);
    private long validDays = 10;
    private boolean reachable = true;
    private int attempts;
    private final CertificateReporter reporter =
            new CertificateReporter(
                    new DaemonName(DaemonName.Kind.RUNNER, "r"),
                    () ->
                            List.of(
                                    new CertificateExpiry(
                                            "/cert.pem", false, TimeUnit.DAYS.toMillis(validDays))),
                    this::connect);

    private MetadataClient connect() {
        attempts++;
        if (!reachable) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no leader");
        }
        return catalog;
    }

    private Answer.Status status() {
        return (Answer.Status) catalog.ask(new Query.ShowStatus());
    }

    @Test
    void aReloadEndsTheWarningAlsoIfItsFirstReportFails() {
        reporter.poll(0);
        assertEquals(ProblemKind.CERTIFICATE_EXPIRING.id(), status().problems().getFirst().kind());
        validDays = 365;
        reachable = false;
        reporter.poll(SECOND);
        reachable = true;
        reporter.poll(4 * SECOND);
        assertEquals(List.of(), status().problems());
    }

    @Test
    void aValidCertificateIsReportedRarelyAndWritesNothing() {
        validDays = 365;
        long applied = status().appliedIndex();
        for (long second = 0; second < 3600; second += 2) {
            reporter.poll(second * SECOND);
        }
        assertEquals(6, attempts);
        assertEquals(applied, status().appliedIndex());
    }
}
