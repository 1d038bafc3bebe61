package io.ashlar.common.config;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/**
 * The expiry of a certificate that a process has loaded, whatever its file contains by now.
 *
 * @param authority whether it is a CA certificate, and not the process's own
 * @param atMillis the end of its validity, in ms since 1970
 */
public record CertificateExpiry(String file, boolean authority, long atMillis) {

    /** How long before expiry to warn. It leaves enough time to have new certificates signed. */
    public static final Duration NOTICE = Duration.ofDays(30);

    /** A chain is valid only while all its certificates are. */
    static CertificateExpiry ofChain(Path file, List<X509Certificate> chain) {
        return new CertificateExpiry(
                name(file),
                false,
                chain.stream().mapToLong(CertificateExpiry::end).min().orElseThrow());
    }

    /**
     * Returns the first expiry among the authorities in a file. A renewed certificate supersedes
     * the others with its subject.
     *
     * @param issuer the only authority that matters, if the file has it. During a change of
     *     authority, the file also has one that this process does not depend on
     */
    static CertificateExpiry ofAuthorities(
            Path file, List<X509Certificate> authorities, Optional<X500Principal> issuer) {
        Map<X500Principal, Long> ends = new HashMap<>();
        authorities.forEach(one -> ends.merge(one.getSubjectX500Principal(), end(one), Math::max));
        return new CertificateExpiry(
                name(file),
                true,
                issuer.map(ends::get).orElseGet(() -> Collections.min(ends.values())));
    }

    private static String name(Path file) {
        return file.toAbsolutePath().toString();
    }

    private static long end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().toEpochMilli();
    }

    /** Whether it has expired at this time, or expires within the {@link #NOTICE}. */
    public boolean due(long nowMillis) {
        return atMillis < nowMillis + NOTICE.toMillis();
    }
}
