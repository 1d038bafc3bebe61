package io.ashlar.metadata.model;

import io.ashlar.common.config.CertificateExpiry;
import java.time.Duration;
import java.util.List;

/**
 * A row of the certificates table: the certificates of one daemon that expire soon. It is
 * replicated, because a daemon whose certificate has expired cannot tell a new leader so.
 *
 * @param reportedAtMillis the leader's clock at the daemon's last report, in ms since 1970
 */
public record CertificateRow(
        DaemonName daemon, List<CertificateExpiry> certificates, long reportedAtMillis) {

    /** The longest interval between the reports of a running daemon. */
    public static final Duration REPORT_INTERVAL = Duration.ofMinutes(10);

    /** Copies the list. */
    public CertificateRow {
        certificates = List.copyOf(certificates);
    }
}
