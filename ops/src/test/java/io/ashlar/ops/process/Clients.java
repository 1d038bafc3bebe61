package io.ashlar.ops.process;

import java.util.List;

/** Small libnbd clients. */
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
}
