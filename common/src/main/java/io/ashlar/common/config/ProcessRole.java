package io.ashlar.common.config;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The work to which a process is limited. A process states its role with each request, and a
 * certificate can impose one. A caller without a role has all rights.
 */
public enum ProcessRole {
    SERVER,
    RUNNER,
    CSI_CONTROLLER,
    CSI_NODE;

    /** The DNS name {@code ROLE.role.ashlar} in a certificate imposes that role. */
    private static final String SUFFIX = ".role.ashlar";

    /**
     * Returns the role that a certificate imposes.
     *
     * @throws StorageException {@code DENIED} if it names an unknown role, or several
     */
    public static Optional<ProcessRole> of(X509Certificate certificate) {
        List<String> words =
                alternativeNames(certificate).stream()
                        .map(name -> String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))
                        .filter(name -> name.endsWith(SUFFIX))
                        .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                        .distinct()
                        .toList();
        if (words.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                named(words.getFirst())
                        .filter(_ -> words.size() == 1)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.DENIED,
                                        "the certificate must name one of the roles %s, not %s"
                                                .formatted(List.of(values()), words))));
    }

    private static Collection<List<?>> alternativeNames(X509Certificate certificate) {
        try {
            return Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        } catch (CertificateParsingException e) {
            throw new StorageException(ErrorCode.DENIED, "the certificate's names are damaged", e);
        }
    }

    /** The inverse of {@link #toString}. */
    public static Optional<ProcessRole> named(String word) {
        return Stream.of(values()).filter(role -> role.toString().equals(word)).findAny();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
