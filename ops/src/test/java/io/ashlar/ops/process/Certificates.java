package io.ashlar.ops.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Creates certificates for a cluster and its clients with openssl. */
final class Certificates {

    private static final int DAYS = 365;

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Path root;

    private Certificates(Path root) {
        this.root = root;
    }

    /** Creates a CA for daemons, a CA for clients, and the daemons' certificate for 127.0.0.1. */
    static Certificates make(Path root) {
        Certificates made = new Certificates(root);
        made.authority(made.daemons(), "ca", "cluster");
        made.authority(made.daemons(), "client-ca", "clients");
        made.renew();
        return made;
    }

    /** Replaces the daemons' key and certificate with new ones. */
    void renew() {
        renew(DAYS);
    }

    /** The same, with a certificate that is valid for this many days. */
    void renew(int days) {
        signed(daemons(), "", "ca", "daemon", days, "");
    }

    /** Returns the directory to pass to {@code --tls}. */
    Path daemons() {
        return directory("daemons");
    }

    /** Returns the TLS directory of a process whose certificate imposes a role. */
    Path withRole(String role) {
        Path home = directory(role);
        signed(home, "", "ca", "limited", DAYS, ",DNS:" + role + ".role.ashlar");
        copy(daemons().resolve("ca.pem"), home.resolve("ca.pem"));
        return home;
    }

    /** Creates the certificate directory of a libnbd client that authenticates with this name. */
    Path client(String name) {
        Path home = directory(name);
        signed(home, "client-", "client-ca", name, DAYS, "");
        copy(daemons().resolve("ca.pem"), home.resolve("ca-cert.pem"));
        return home;
    }

    private Path directory(String name) {
        try {
            return Files.createDirectories(root.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copy(Path from, Path to) {
        try {
            Files.copy(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void authority(Path home, String name, String common) {
        openssl(home.resolve(name + ".key"), home.resolve(name + ".pem"), common, DAYS, List.of());
    }

    private void signed(
            Path home, String prefix, String authority, String common, int days, String moreNames) {
        openssl(
                home.resolve(prefix + "key.pem"),
                home.resolve(prefix + "cert.pem"),
                common,
                days,
                List.of(
                        "-CA",
                        daemons().resolve(authority + ".pem").toString(),
                        "-CAkey",
                        daemons().resolve(authority + ".key").toString(),
                        "-addext",
                        "basicConstraints=critical,CA:FALSE",
                        "-addext",
                        "subjectAltName=IP:127.0.0.1" + moreNames));
    }

    private static void openssl(
            Path key, Path certificate, String common, int days, List<String> more) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "openssl",
                                "req",
                                "-x509",
                                "-newkey",
                                "ec",
                                "-pkeyopt",
                                "ec_paramgen_curve:P-256",
                                "-nodes",
                                "-days",
                                Integer.toString(days),
                                "-subj",
                                "/CN=" + common,
                                "-keyout",
                                key.toString(),
                                "-out",
                                certificate.toString()));
        command.addAll(more);
        Program.run(LIMIT, command.toArray(String[]::new));
    }
}
