package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.id.VolumeId;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files and data of the console, independent of the HTTP server. Paths start with a slash and
 * are relative to the page, so that a server can mount the site under any prefix. Thread-safe.
 */
public final class ConsoleSite {

    /** No path can leave the site's resources, or name a class. */
    private static final Pattern FILE = Pattern.compile("/((?:[a-z]+/)*[a-z]+\\.(js|css|svg))");

    /** The most volumes whose last backups one request reads. */
    static final int MAX_IDS = 200;

    private static final String HTML = "text/html; charset=utf-8";

    /**
     * The headers of every response. They allow only the page's own scripts to run, even if a
     * displayed name contains HTML.
     */
    static final Map<String, String> HEADERS =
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

    private final Map<String, Content> page = new ConcurrentHashMap<>();
    private final ClusterWatch watch;

    public ConsoleSite(ClusterWatch watch) {
        this.watch = watch;
    }

    private Optional<Content> load(String name, String type) {
        return Optional.ofNullable(
                page.computeIfAbsent(
                        name,
                        _ -> resource(name).map(bytes -> new Content(type, bytes)).orElse(null)));
    }

    private static Optional<byte[]> resource(String name) {
        try (InputStream file = ConsoleSite.class.getResourceAsStream(name)) {
            return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
        } catch (IOException e) {
            throw new IllegalStateException(name, e);
        }
    }

    /** Returns a static file, such as "/" or "/console.css". Files contain no cluster data. */
    public Optional<Content> file(String path) {
        Matcher file = FILE.matcher(path);
        if (!file.matches()) {
            return path.equals("/") ? load("index.html", HTML) : Optional.empty();
        }
        return load(
                file.group(1),
                switch (file.group(2)) {
                    case "js" -> "text/javascript; charset=utf-8";
                    case "css" -> "text/css; charset=utf-8";
                    default -> "image/svg+xml";
                });
    }

    /** Like {@link #file}, but the page asks for no token. */
    Optional<Content> anonymousFile(String path) {
        return file(path).map(content -> path.equals("/") ? anonymous(content) : content);
    }

    private static Content anonymous(Content page) {
        String text = new String(page.bytes(false), UTF_8);
        return new Content(HTML, text.replace("<html ", "<html data-anonymous ").getBytes(UTF_8));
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

            case String ids when ids.startsWith("/last-backups/") ->
                    volumeIds(ids.substring("/last-backups/".length())).map(watch::lastBackups);
            case String volume when volume.startsWith("/volume/") ->
                    decode(volume.substring("/volume/".length())).flatMap(watch::volume);
            default -> Optional.empty();
        };
    }

    /** Parses the comma-separated ids of at most one page of volumes. */
    private static Optional<List<VolumeId>> volumeIds(String text) {
        try {
            List<VolumeId> ids =
                    Stream.of(text.split(",", MAX_IDS))
                            .map(id -> new VolumeId(Long.parseLong(id)))
                            .toList();
            return Optional.of(ids);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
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
