package io.ashlar.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that messages describe a failure with {@code Reason}, not with an exception's class name.
 */
class MessagesTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern PRINTED =
            Pattern.compile(
                    "(StorageException(\\.io)?|Failed|Rejected|LOG\\.warn)\\([^;]*"
                            + "(\" \\+ (e|cause)[,)]|\\b(e|cause)\\.toString\\(\\))");

    @Test
    void noFailureIsPrintedAsItIs() throws IOException {
        List<String> wrong = new ArrayList<>();
        for (String module :
                List.of(
                        "common",
                        "metadata",
                        "dataplane",
                        "ops",
                        "ops/metrics",
                        "ops/stores",
                        "ops/grpc")) {
            try (Stream<Path> sources = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
                for (Path source : sources.filter(Files::isRegularFile).toList()) {
                    PRINTED.matcher(Files.readString(source))
                            .results()
                            .forEach(r -> wrong.add(ROOT.relativize(source) + ": " + r.group()));
                }
            }
        }
        assertEquals(List.of(), wrong);
    }
}
