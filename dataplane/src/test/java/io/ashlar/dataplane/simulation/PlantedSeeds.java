package io.ashlar.dataplane.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** Stores a seed that finds each planted bug. {@code ops/simulate --planted --save} renews them. */
final class PlantedSeeds {
    private static final String NAME = "planted-seeds.txt";

    private PlantedSeeds() {}

    static Map<PlantedBug, Long> stored() {
        Map<PlantedBug, Long> seeds = new EnumMap<>(PlantedBug.class);
        try (InputStream file =
                Objects.requireNonNull(PlantedSeeds.class.getResourceAsStream("/" + NAME))) {
            new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .forEach(words ->
                            seeds.put(PlantedBug.valueOf(words[0]), Long.parseLong(words[1])));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return seeds;
    }

    /** Writes them into the source tree below {@code root}. */
    static void save(Path root, Map<PlantedBug, Long> seeds) {
        try {
            Files.write(
                    root.resolve("dataplane/src/test/resources").resolve(NAME),
                    seeds.entrySet().stream()
                            .map(seed -> seed.getKey() + " " + seed.getValue())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
