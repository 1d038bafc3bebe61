package io.ashlar.common.config;

import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;

/** Explains to an operator why an address cannot be listened on. */
public final class ListenFailure {

    private ListenFailure() {}

    /**
     * Returns a one-line message with the remedy.
     *
     * @param address the address as it was configured
     * @param cause the exception from the JDK, or from Netty, whose messages quote the system call
     */
    public static String text(Object address, Throwable cause) {
        String reason =
                cause instanceof UnresolvedAddressException
                        ? "Unresolved address"
                        : String.valueOf(cause.getMessage())
                                .replaceFirst(".*error\\(-\\d+\\): ", "");
        Object shown =
                address instanceof InetSocketAddress inet
                        ? new HostPort(inet.getHostString(), inet.getPort())
                        : address;
        return "cannot listen on %s (%s): %s".formatted(shown, reason, remedy(reason));
    }

    private static String remedy(String reason) {
        return switch (reason) {
            case "Cannot assign requested address" ->
                    "configure an address of this machine; 'ip address' lists them";
            case "Permission denied" -> "configure a port above 1023; lower ports need root";
            case "Unresolved address" -> "configure a name that this machine knows, or an address";
            default -> "stop the process that listens there, or configure another address";
        };
    }
}
