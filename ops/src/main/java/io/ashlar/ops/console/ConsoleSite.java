package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.api.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The files and data of the console, independent of the HTTP server. Paths start with a slash and
 * are relative to the page, so that a server can mount the site under any prefix. Thread-safe.
 */
@Internal
public final class ConsoleSite {

    private static final List<String> SCRIPTS =
            List.of(
                    "backups",
                    "capacity",
                    "chart",
                    "console",
                    "detail",
                    "dom",
                    "problems",
                    "rates",
                    "servers",
                    "session",
                    "snapshots",
                    "volumes",
                    "words");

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
        page.put("/", new Content("text/html; charset=utf-8", resource("index.html")));
        load("console.css", "text/css; charset=utf-8");
        load("icon.svg", "image/svg+xml");
        SCRIPTS.forEach(name -> load(name + ".js", "text/javascript; charset=utf-8"));
        this.watch = watch;
    }

    private void load(String name, String type) {
        page.put("/" + name, new Content(type, resource(name)));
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
     * Returns cluster data, or empty if the path names none. May block. No answer holds all
     * volumes.
     *
     * @param rawPath the path without a query, still percent-encoded
     * @throws StorageException if the metadata group does not answer
     */
    public Optional<Content> data(String rawPath) {
        return switch (rawPath) {
            case "/state.json" -> Optional.of(watch.state());
            case "/backups.json" -> Optional.of(watch.backups());
            case "/snapshots.json" -> Optional.of(watch.snapshots());
            case String list when list.startsWith("/list/") ->
                    VolumeSearch.decode(list.substring("/list/".length())).map(watch::page);
            case String volume when volume.startsWith("/volume/") ->
                    decode(volume.substring("/volume/".length())).flatMap(watch::volume);
            default -> Optional.empty();
        };
    }

    private static Optional<String> decode(String encoded) {
        try {
            return Optional.of(URLDecoder.decode(encoded, UTF_8));
        } catch (IllegalArgumentException _) { // malformed percent encoding
            return Optional.empty();
        }
    }
}
