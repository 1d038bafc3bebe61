package io.ashlar.common.config;

import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;

/** Why nobody can listen on an address, in words for whoever configures it. */
public final class ListenFailure {

    private ListenFailure() {}

    /**
     * One sentence with the remedy.
     *
     * @param address as it was configured
     * @param cause of the JDK or of Netty, which quotes system calls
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
