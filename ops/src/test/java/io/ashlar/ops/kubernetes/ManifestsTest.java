package io.ashlar.ops.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the Kubernetes manifests in the order in which {@code kubectl apply} reads them. */
class ManifestsTest {

    private static final Pattern NEW_NAMESPACE =
            Pattern.compile("kind: Namespace\nmetadata:\n  name: (\\S+)");
    private static final Pattern IN_NAMESPACE = Pattern.compile("\n  namespace: \"?([^\"\\s]+)");

    private static List<String> resources() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("kubernetes"))) {
            StringBuilder all = new StringBuilder();
            for (Path file : files.filter(f -> f.toString().endsWith(".yaml")).sorted().toList()) {
                all.append(Files.readString(file)).append("---\n");
            }
            return List.of(all.toString().split("(?m)^---\n"));
        }
    }

    @Test
    void theNamespaceIsCreatedBeforeItsResources() throws IOException {
        Set<String> there = new HashSet<>();
        for (String resource : resources()) {
            Matcher made = NEW_NAMESPACE.matcher(resource);
            if (made.find()) {
                there.add(made.group(1));
            }
            Matcher in = IN_NAMESPACE.matcher(resource);
            assertTrue(!in.find() || there.contains(in.group(1)), resource);
        }
        assertTrue(!there.isEmpty());
    }
}
