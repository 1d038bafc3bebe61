package io.ashlar.common.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The version of Ashlar. */
public final class Version {

    /** The Maven project version, without a SNAPSHOT suffix. */
    public static final String CURRENT = projectVersion().replace("-SNAPSHOT", "");

    private Version() {}

    /** Reads the resource that Maven fills in from the pom. */
    private static String projectVersion() {
        try (InputStream resource = Version.class.getResourceAsStream("version.txt")) {
            requireNonNull(resource, "version.txt is missing from the class path");
            return new String(resource.readAllBytes(), UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
