package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The address of any server's NBD export, in the URI format of the NBD project.
 *
 * @param server empty for a Unix socket
 * @param certificates a directory in the layout of qemu and libnbd
 */
public record NbdAddress(
        Optional<HostPort> server,
        Optional<Path> socket,
        String export,
        boolean tls,
        Optional<Path> certificates) {

    private static final int DEFAULT_PORT = 10809;
    private static final int MAX_LENGTH = 1000;
    private static final Set<String> SCHEMES = Set.of("nbd", "nbds", "nbd+unix");
    private static final Set<String> PARAMETERS = Set.of("socket", "tls-certificates");

    /**
     * Parses an address.
     *
     * @throws StorageException {@code INVALID} with the cause
     */
    public static NbdAddress parse(String text) {
        try {
            URI uri = new URI(text.strip());
            String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
            if (text.length() > MAX_LENGTH
                    || !SCHEMES.contains(scheme)
                    || uri.isOpaque()
                    || uri.getRawFragment() != null) {
                throw invalid(
                        "use nbd://HOST[:PORT][/EXPORT], nbds://HOST[:PORT][/EXPORT] or nbd+unix:///[EXPORT]?socket=PATH");
            }
            Map<String, Path> paths = parameters(uri);
            boolean unix = scheme.equals("nbd+unix");
            if (unix != paths.containsKey("socket")
                    || (unix
                            ? uri.getRawAuthority() != null
                            : uri.getHost() == null || uri.getRawUserInfo() != null)) {
                throw invalid(
                        "nbd and nbds need a host without a user name, and nbd+unix needs only socket=PATH");
            }
            if (paths.containsKey("tls-certificates") && !scheme.equals("nbds")) {
                throw invalid("tls-certificates needs the scheme nbds");
            }
            return new NbdAddress(
                    unix
                            ? Optional.empty()
                            : Optional.of(
                                    HostPort.parse(
                                            uri.getHost()
                                                    + ":"
                                                    + (uri.getPort() < 0
                                                            ? DEFAULT_PORT
                                                            : uri.getPort()))),
                    Optional.ofNullable(paths.get("socket")),
                    uri.getPath().replaceFirst("^/", ""),
                    scheme.equals("nbds"),
                    Optional.ofNullable(paths.get("tls-certificates")));
        } catch (URISyntaxException e) {
            throw invalid(
                    e.getReason().toLowerCase(Locale.ROOT) + " at position " + (e.getIndex() + 1));
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, Path> parameters(URI uri) {
        Map<String, Path> paths = new HashMap<>();
        for (String pair :
                uri.getRawQuery() == null ? new String[0] : uri.getRawQuery().split("&", -1)) {
            String[] parts = pair.split("=", 2);
            String value =
                    URLDecoder.decode(
                            parts[parts.length - 1].replace("+", "%2B"), StandardCharsets.UTF_8);
            if (!PARAMETERS.contains(parts[0]) || !value.startsWith("/") || value.contains("\0")) {
                throw invalid(
                        "the parameters are socket and tls-certificates, each with an absolute path");
            }
            paths.put(parts[0], Path.of(value));
        }
        return paths;
    }

    private static StorageException invalid(String reason) {
        return new StorageException(
                ErrorCode.INVALID, "the source is not an NBD address: " + reason);
    }

    SocketAddress resolve() {
        return server.<SocketAddress>map(HostPort::resolve)
                .orElseGet(() -> UnixDomainSocketAddress.of(socket.orElseThrow()));
    }

    /** Returns the server or the socket, for messages. */
    String endpoint() {
        return server.map(HostPort::toString).orElseGet(() -> socket.orElseThrow().toString());
    }
}
