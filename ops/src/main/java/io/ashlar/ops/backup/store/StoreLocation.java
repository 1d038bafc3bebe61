package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Validates and normalises the location of a backup store before it is recorded in the metadata.
 */
public final class StoreLocation {
    private static final String S3 = "s3://";

    private StoreLocation() {}

    /**
     * Returns the canonical form of a location, which does not depend on the working directory.
     *
     * @throws StorageException {@code INVALID} if no runner could open the location, or if the
     *     location may contain a secret
     */
    public static String of(String location) {
        if (location.isBlank()) {
            throw invalid("the store's location is empty");
        }
        if (!location.contains("://")) {
            return absolute(Path.of(location));
        }
        // Messages do not repeat the address, which may hold a secret.
        if (!location.startsWith(S3)) {
            throw invalid("this kind of store is unknown");
        }
        String bucket = location.substring(S3.length()).split("/", 2)[0];
        if (bucket.contains("@") || bucket.contains(":") || location.contains("?")) {
            throw invalid(
                    "a store's address holds no credentials, host or options; runners take those from their environment");
        }
        try {
            URI _ = new URI(location);
        } catch (URISyntaxException e) {
            throw invalid("the store's address is malformed (" + e.getReason() + ")");
        }
        if (bucket.isEmpty()) {
            throw invalid("the store's address names no bucket");
        }
        return location.replaceFirst("/+$", "");
    }

    /** Like {@link #of}, but empty for a location that it refuses. */
    public static Optional<String> ifRecordable(String location) {
        try {
            return Optional.of(of(location));
        } catch (StorageException _) {
            return Optional.empty();
        }
    }

    /** A path that does not depend on the working directory. */
    public static String absolute(Path path) {
        return path.toAbsolutePath().normalize().toString();
    }

    private static StorageException invalid(String why) {
        return new StorageException(
                ErrorCode.INVALID, why + ": name a directory, or s3://BUCKET/PREFIX");
    }
}
