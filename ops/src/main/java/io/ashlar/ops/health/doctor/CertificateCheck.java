package io.ashlar.ops.health.doctor;

import io.ashlar.common.config.BuiltInAuthority;
import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.report.Warning;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Warns of TLS certificates that have expired or expire within 30 days, unless the agent renews
 * them in time.
 */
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
            try {
                for (X509Certificate one : BuiltInAuthority.certificates(file)) {
                    Instant end = one.getNotAfter().toInstant();
                    Optional<MachineList> renewing =
                            isRenewed(one) ? MachineList.in(directory) : Optional.empty();
                    if (end.isBefore(now.plus(CertificateExpiry.NOTICE))
                            && renewing.map(list ->
                                            list.renewalOverdue(
                                                    end.toEpochMilli(), now.toEpochMilli()))
                                    .orElse(true)) {
                        found.add(warning(file, end, now, renewing.isPresent()));
                    }
                }
            } catch (StorageException e) {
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

    private static boolean isRenewed(X509Certificate one) {
        return BuiltInAuthority.issued(one) && one.getBasicConstraints() < 0;
    }

    private static Warning warning(Path file, Instant end, Instant now, boolean builtIn) {
        String advice =
                builtIn
                        ? "'systemctl status ashlar-agent' shows why it was not renewed"
                        : "replace it, then send SIGHUP to each daemon to reload it";
        String state = end.isBefore(now) ? "expired on " : "expires on ";
        return new Warning(
                "certificate", file.toString(), "%s %s%s: %s".formatted(file, state, end, advice));
    }
}
