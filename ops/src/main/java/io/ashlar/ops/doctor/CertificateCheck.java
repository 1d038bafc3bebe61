package io.ashlar.ops.doctor;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.ops.report.Warning;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Warns of TLS certificates that have expired or expire within 30 days. */
public final class CertificateCheck {

    private CertificateCheck() {}

    /** Checks all certificates in a {@code --tls} directory. */
    public static List<Warning> of(Path directory, Instant now) {
        List<Warning> found = new ArrayList<>();
        for (String name : List.of("cert.pem", "ca.pem", "client-ca.pem")) {
            Path file = directory.resolve(name);
            if (!Files.exists(file)) {
                continue; // TlsFiles checks that the required files exist
            }
            try (InputStream in = Files.newInputStream(file)) {
                for (Certificate one :
                        CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                    Instant end = ((X509Certificate) one).getNotAfter().toInstant();
                    if (end.isBefore(now.plus(CertificateExpiry.NOTICE))) {
                        found.add(warning(file, end, now));
                    }
                }
            } catch (IOException | CertificateException e) {
                found.add(
                        new Warning(
                                "certificate",
                                file.toString(),
                                "%s cannot be read (%s): it must contain a certificate in PEM format"
                                        .formatted(file, e.getMessage())));
            }
        }
        return found;
    }

    private static Warning warning(Path file, Instant end, Instant now) {
        String state = end.isBefore(now) ? "expired on " : "expires on ";
        return new Warning(
                "certificate",
                file.toString(),
                "%s %s%s: replace it, then send SIGHUP to each daemon to reload it"
                        .formatted(file, state, end));
    }
}
