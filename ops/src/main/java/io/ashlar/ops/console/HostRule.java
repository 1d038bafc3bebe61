package io.ashlar.ops.console;

import io.ashlar.common.config.HostPort;
import java.util.Optional;

/**
 * Validates the Host header to prevent DNS rebinding, in which a foreign site points its own name
 * at this machine. Loopback hosts are always accepted. A console that listens on another address
 * also accepts IP literals and the configured host name.
 *
 * @param listen the address on which the console listens
 */
record HostRule(HostPort listen) {

    /** Whether a request with this Host header is accepted. */
    boolean admits(Optional<String> header) {
        return header.flatMap(HostRule::name)
                .filter(host ->
                        host.isLoopback()
                                || (!listen.isLoopback()
                                        && (host.isLiteral()
                                                || host.host().equalsIgnoreCase(listen.host()))))
                .isPresent();
    }

    /** Parses the header. Browsers omit port 80. */
    private static Optional<HostPort> name(String header) {
        boolean hasPort = header.lastIndexOf(':') > header.lastIndexOf(']');
        try {
            return Optional.of(HostPort.parse(hasPort ? header : header + ":80"));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
