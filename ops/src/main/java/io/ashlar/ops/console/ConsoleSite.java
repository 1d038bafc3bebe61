package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.api.Internal;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The files and data of the console, independent of the HTTP server. Paths start with a slash and
 * are relative to the page, so that a server can mount the site under any prefix. Thread-safe.
 */
@Internal
public final class ConsoleSite {

    /** The static files and their content types. */
    private static final Map<String, String> PAGE =
            Map.of(
                    "index.html", "text/html; charset=utf-8",
                    "console.css", "text/css; charset=utf-8",
                    "console.js", "text/javascript; charset=utf-8",
                    "volumes.js", "text/javascript; charset=utf-8",
                    "servers.js", "text/javascript; charset=utf-8",
                    "words.js", "text/javascript; charset=utf-8",
                    "dom.js", "text/javascript; charset=utf-8",
                    "icon.svg", "image/svg+xml");

    /**
     * The headers of every response. They allow only the page's own scripts to run, even if a
     * displayed name contains HTML.
     */
    public static final Map<String, String> HEADERS =
            Map.of(
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                            + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                            + " frame-ancestors 'none'; require-trusted-types-for 'script'",
                    "X-Content-Type-Options",
                    "nosniff",
                    "Referrer-Policy",
                    "no-referrer",
                    "Cross-Origin-Resource-Policy",
                    "same-origin",
                    "Cache-Control",
                    "private, no-cache");

    private final Map<String, Content> page = new HashMap<>();
    private final ClusterWatch watch;

    /** Loads the static files. */
    public ConsoleSite(ClusterWatch watch) {
        PAGE.forEach((name, type) -> page.put("/" + name, new Content(type, resource(name))));
        page.put("/", Objects.requireNonNull(page.remove("/index.html")));
        this.watch = watch;
    }

    private static byte[] resource(String name) {
        try (InputStream file = ConsoleSite.class.getResourceAsStream(name)) {
            return Objects.requireNonNull(file, name).readAllBytes();
        } catch (IOException e) {
            throw new IllegalStateException(name, e);
        }
    }

    /** Returns a static file, such as "/" or "/console.js". Files contain no cluster data. */
    public Optional<Content> file(String path) {
        return Optional.ofNullable(page.get(path));
    }

    /**
     * Returns cluster data, or empty if the path names none. May block.
     *
     * @param rawPath the path without a query, still percent-encoded
     * @throws StorageException if the metadata group does not answer
     */
    public Optional<Content> data(String rawPath) {
        try {
            return switch (rawPath) {
                case "/state.json" -> Optional.of(watch.state());
                case "/volumes.json" -> Optional.of(watch.volumes());
                case String volume when volume.startsWith("/volume/") ->
                        decode(volume.substring(8)).flatMap(watch::volume);
                default -> Optional.empty();
            };
        } catch (CompletionException e) {
            throw e.getCause() instanceof StorageException failure ? failure : e;
        }
    }

    private static Optional<String> decode(String encoded) {
        try {
            return Optional.of(URLDecoder.decode(encoded, UTF_8));
        } catch (IllegalArgumentException _) { // malformed percent encoding
            return Optional.empty();
        }
    }
}
