package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Everything that names Ashlar's version agrees with the pom. */
class VersionTest {

    private static final String PROJECT = first("<version>(.*)</version>", "../pom.xml");

    @ParameterizedTest
    @ValueSource(strings = {"--version", "volume list --version"})
    void everyCommandPrintsTheVersionOfThePom(String line) {
        String printed = new CommandRunner().ashlar(line);

        assertEquals("ashlar " + PROJECT.replace("-SNAPSHOT", ""), printed.strip());
    }

    @Test
    void theChartTheManifestsAndTheImageHaveTheVersionOfThePom() {
        assertEquals(PROJECT, first("\\nversion: (.*)", "kubernetes/chart/Chart.yaml"));
        assertEquals(PROJECT, first("appVersion: (.*)", "kubernetes/chart/Chart.yaml"));
        assertEquals(PROJECT, first("localhost/ashlar:(.*)\"", "kubernetes/2-controller.yaml"));
        assertEquals(PROJECT, first("localhost/ashlar:(.*)\"", "kubernetes/3-node.yaml"));
        assertEquals(PROJECT, first("__version__ = \"(.*)\"", "cinder/ashlar_cinder/__init__.py"));
        assertEquals(PROJECT, first("ARG VERSION=(.*)", "image/Containerfile"));
        assertEquals(PROJECT, first("REGISTRY/ashlar:(.*)", "docs/install/kubernetes.md"));
    }

    private static String first(String pattern, String file) {
        try {
            Matcher found = Pattern.compile(pattern).matcher(Files.readString(Path.of(file)));
            assertTrue(found.find(), file + " has no " + pattern);
            return found.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
