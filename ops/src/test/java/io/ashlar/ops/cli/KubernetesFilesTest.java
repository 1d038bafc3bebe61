package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Checks that the Kubernetes manifests use the driver's real name and options. */
class KubernetesFilesTest {

    private static final Path FILES = Path.of("kubernetes");

    private static List<Map<?, ?>> objects() throws IOException {
        List<Map<?, ?>> all = new ArrayList<>();
        try (Stream<Path> files = Files.walk(FILES)) {
            for (Path file : files.filter(KubernetesFilesTest::isManifest).sorted().toList()) {
                Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
                StreamSupport.stream(yaml.loadAll(Files.readString(file)).spliterator(), false)
                        .map(object -> (Map<?, ?>) object)
                        .forEach(all::add);
            }
        }
        return all;
    }

    private static boolean isManifest(Path file) {
        return file.toString().endsWith(".yaml") && !file.startsWith(FILES.resolve("chart"));
    }

    /** Finds all container definitions, at any depth. */
    private static Stream<Map<?, ?>> containers(Object part) {
        return switch (part) {
            case Map<?, ?> map when map.containsKey("image") -> Stream.of(map);
            case Map<?, ?> map -> map.values().stream().flatMap(KubernetesFilesTest::containers);
            case List<?> list -> list.stream().flatMap(KubernetesFilesTest::containers);
            default -> Stream.of();
        };
    }

    private static List<String> words(Map<?, ?> container, String field) {
        return container.get(field) instanceof List<?> words
                ? words.stream().map(String::valueOf).toList()
                : List.of();
    }

    @Test
    void theDriverHasTheOptionsThatItIsStartedWith() throws IOException {
        List<Map<?, ?>> drivers =
                objects().stream()
                        .flatMap(KubernetesFilesTest::containers)
                        .filter(container -> "driver".equals(container.get("name")))
                        .toList();
        assertEquals(2, drivers.size());
        for (Map<?, ?> driver : drivers) {
            assertEquals(List.of("ashlar", "csi"), words(driver, "command"));
            List<String> arguments = new ArrayList<>(List.of("csi"));
            arguments.addAll(words(driver, "args"));
            OptionsPage.ashlar().parseArgs(arguments.toArray(String[]::new));
        }
    }

    @Test
    void theyNameTheDriverAsItNamesItself() throws IOException {
        Set<Object> kinds =
                objects().stream()
                        .filter(object -> object.toString().contains("csi.ashlar.io"))
                        .map(object -> object.get("kind"))
                        .collect(Collectors.toSet());
        assertTrue(
                kinds.containsAll(
                        Set.of("CSIDriver", "StorageClass", "VolumeSnapshotClass", "DaemonSet")),
                kinds::toString);
    }
}
