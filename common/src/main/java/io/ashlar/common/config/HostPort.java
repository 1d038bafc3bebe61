package io.ashlar.common.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A TCP address, written as {@code host:port}, with IPv6 hosts in brackets.
 *
 * @param host a host name or IP address, not empty
 * @param port the port number, 0 to 65535; 0 lets a listener pick a free port
 */
public record HostPort(String host, int port) {

    private static final Pattern HOST = Pattern.compile("[^\\s,;'\"]+");

    /** Checks the bounds. */
    public HostPort {
        if (host.isEmpty() || port < 0 || port > 65535) {
            throw new IllegalArgumentException("invalid address: " + host + ":" + port);
        }
    }

    /**
     * Parses {@code host:port} or {@code [v6]:port}.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        try {
            String host = text.substring(0, Math.max(0, colon)).strip();
            if (HOST.matcher(host).matches()) {
                if (host.startsWith("[") && host.endsWith("]")) {
                    host = host.substring(1, host.length() - 1);
                }
                return new HostPort(host, Integer.parseInt(text.substring(colon + 1).strip()));
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not host:port", e);
        }
        throw new IllegalArgumentException("'" + text + "' is not host:port");
    }

    /** Resolves the name now. */
    public InetSocketAddress resolve() {
        return new InetSocketAddress(host, port);
    }

    /** Whether this is a wildcard address, which can be listened on but not connected to. */
    public boolean isWildcard() {
        return host.equals("*") || literal().filter(InetAddress::isAnyLocalAddress).isPresent();
    }

    /** Whether this is a loopback address or a well-known name for one. Names are not resolved. */
    public boolean isLoopback() {
        String name = host.toLowerCase(Locale.ROOT);
        return name.equals("localhost")
                || name.startsWith("localhost.")
                || name.endsWith(".localhost")
                || name.equals("ip6-localhost")
                || name.equals("ip6-loopback")
                || literal().filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /** Whether only this machine can reach a listener on this address. Resolves the name now. */
    public boolean resolvesToLoopback() {
        InetSocketAddress resolved = resolve();
        return !resolved.isUnresolved() && resolved.getAddress().isLoopbackAddress();
    }

    /** Whether the host is an IP address and not a name. */
    public boolean isLiteral() {
        return literal().isPresent();
    }

    /** Returns the host as an IP address, or empty if it is a name. Names are not resolved. */
    private Optional<InetAddress> literal() {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
