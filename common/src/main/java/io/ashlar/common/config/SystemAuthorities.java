package io.ashlar.common.config;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The certificate authorities that Java or the operating system trusts, for connections to outside
 * services. The Java runtime in the Debian package does not see certificates added with {@code
 * update-ca-certificates}.
 */
public final class SystemAuthorities {

    /** The paths of the system CA bundle on Debian and Alpine, on Red Hat, and on SUSE. */
    private static final List<String> SYSTEM_BUNDLES =
            List.of(
                    "/etc/ssl/certs/ca-certificates.crt",
                    "/etc/pki/tls/certs/ca-bundle.crt",
                    "/etc/ssl/ca-bundle.pem");

    private static final Pattern PEM =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

    private SystemAuthorities() {}

    /** Returns them. {@code bundle} is the value of {@code SSL_CERT_FILE}. */
    public static List<Certificate> read(Optional<String> bundle)
            throws IOException, GeneralSecurityException {
        List<Certificate> found = new ArrayList<>();
        TrustManagerFactory defaults =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        defaults.init((KeyStore) null);
        for (TrustManager manager : defaults.getTrustManagers()) {
            if (manager instanceof X509TrustManager java) {
                found.addAll(List.of(java.getAcceptedIssuers()));
            }
        }
        // An explicit Java trust store is meant to be the only one.
        if (System.getProperty("javax.net.ssl.trustStore") == null) {
            Optional<Path> system =
                    Stream.concat(bundle.stream(), SYSTEM_BUNDLES.stream())
                            .map(Path::of)
                            .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
                            .findFirst();
            if (system.isPresent()) {
                found.addAll(read(system.get()));
            }
        }
        return found;
    }

    /** Reads a PEM bundle. */
    public static List<Certificate> read(Path bundle) throws IOException, CertificateException {

        try (BufferedReader in = TextFile.open(bundle)) {
            return parse(in.readAllAsString());
        }
    }

    /** Parses a PEM bundle. */
    public static List<Certificate> parse(String text) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> found = new ArrayList<>();
        for (String pem : blocks(text)) {
            try {
                byte[] bytes = pem.getBytes(StandardCharsets.ISO_8859_1);
                found.add(factory.generateCertificate(new ByteArrayInputStream(bytes)));
            } catch (CertificateException _) {
                // Java rejects some certificates that OpenSSL accepts. The others still count.
            }
        }
        return found;
    }

    /** Returns the text of each certificate in a PEM file, or throws {@code INVALID}. */
    public static List<String> blocks(Path file) {
        return blocks(String.join("\n", TextFile.read(file).lines()));
    }

    private static List<String> blocks(String text) {
        return PEM.matcher(text).results().map(MatchResult::group).toList();
    }
}
