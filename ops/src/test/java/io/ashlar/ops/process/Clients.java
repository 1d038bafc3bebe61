package io.ashlar.ops.process;

import io.ashlar.common.config.HostPort;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** NBD clients: libnbd, QEMU's tools and {@link BulkClient}. */
final class Clients {

    // Debian installs python3-libnbd for this interpreter only.
    private static final String PYTHON = "/usr/bin/python3";

    private static final String IDLE =
            """
            import nbd, sys
            handle = nbd.NBD()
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
        return Program.run(limit, "qemu-img", "compare", "-f", "raw", "-F", "raw", one, other);
    }

    /** Runs the commands in one qemu-io process, and returns its output. */
    static String qemuIo(Duration limit, String imageOrUri, String... commands) {
        List<String> words = new ArrayList<>(List.of("qemu-io", "-f", "raw"));
        for (String command : commands) {
            words.addAll(List.of("-c", command));
        }
        return Program.run(limit, Program.concat(words, imageOrUri));
    }

    static BulkExport export(List<HostPort> servers, String name) {
        return new BulkExport(servers, name, Optional.empty(), () -> {}, BulkExport.PATIENCE);
    }

    static BulkClient attach(List<HostPort> servers, String name) {
        return BulkClient.attach(export(servers, name), List.of());
    }
}
