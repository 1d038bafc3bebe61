package io.ashlar.ops.process;

import io.ashlar.common.config.HostPort;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** NBD clients: libnbd, QEMU's tools and {@link BulkClient}. */
final class Clients {

    /** In a URI, this precedes the directory of the client's certificates. */
    static final String CERTIFICATES = "?tls-certificates=";

    // Debian installs python3-libnbd for this interpreter only.
    private static final String PYTHON = "/usr/bin/python3";

    private static final String IDLE =
            """
            import nbd, sys
            handle = nbd.NBD()
            handle.set_uri_allow_local_file(True)
            handle.connect_uri(sys.argv[1])
            print("attached", flush=True)
            sys.stdin.read()
            """;

    private Clients() {}

    /** Starts a client that attaches and then stays idle until it is closed. */
    static Program idle(String uri) {
        return Program.start(List.of(PYTHON, "-c", IDLE, uri));
    }

    static void copyAndFlush(Duration limit, String image, String uri) {
        Program.run(limit, "nbdcopy", "--flush", image, uri);
    }

    /** Fails unless two raw images or exports are identical. Returns the output of qemu-img. */
    static String compareRaw(Duration limit, String one, String other) {
        return qemu(limit, "qemu-img", "compare", "-f", "raw", "-F", "raw", one, other);
    }

    /** Runs the commands in one qemu-io process, and returns its output. */
    static String qemuIo(Duration limit, String imageOrUri, String... commands) {
        List<String> words = new ArrayList<>(List.of("qemu-io", "-f", "raw"));
        for (String command : commands) {
            words.addAll(List.of("-c", command));
        }
        return qemu(limit, Program.concat(words, imageOrUri));
    }

    private static String qemu(Duration limit, String... command) {
        return Program.run(limit, forQemu(command));
    }

    /** Translates a command line's URIs with certificates, which QEMU's tools do not accept. */
    static String[] forQemu(String... command) {
        List<String> words = new ArrayList<>();
        for (String word : command) {
            int query = word.indexOf(CERTIFICATES);
            if (query < 0) {
                words.add(word);
                continue;
            }
            URI uri = URI.create(word.substring(0, query));
            String id = "tls" + words.size();
            words.add(
                    "--object=tls-creds-x509,endpoint=client,id=%s,dir=%s"
                            .formatted(id, word.substring(query + CERTIFICATES.length())));
            words.add(
                    "json:{'file':{'driver':'nbd','host':'%s','port':'%s','export':'%s','tls-creds':'%s'}}"
                            .formatted(
                                    uri.getHost(), uri.getPort(), uri.getPath().substring(1), id));
        }
        return words.toArray(String[]::new);
    }

    /** Attaches without TLS. */
    static BulkClient attach(List<HostPort> servers, String name) {
        return BulkClient.attach(
                new BulkExport(servers, name, Optional.empty(), () -> {}, BulkExport.TIMEOUT),
                List.of());
    }
}
