package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.file.FileTree;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.ops.process.GrowthCase.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The benchmark of growth. It multiplies one quantity by ten, prints the cost of every operation,
 * and fails if a count grows too much. Times decide nothing.
 */
@Tag("long")
@Tag("full")
class GrowthIT {

    @Test
    void provisionedSize(@TempDir Path directory) throws IOException {
        compare(directory, extents -> new Shape(extents, 8, 2, 0), 10, 100, 1000);
    }

    @Test
    void data(@TempDir Path directory) throws IOException {
        compare(directory, mebibytes -> new Shape(10, mebibytes, 2, 0), 20, 200);
    }

    @Test
    void snapshots(@TempDir Path directory) throws IOException {
        compare(directory, snapshots -> new Shape(10, 8, snapshots, 0), 20, 200);
    }

    @Test
    void schedules(@TempDir Path directory) throws IOException {
        compare(directory, schedules -> new Shape(10, 8, 2, schedules), 50, 500);
    }

    private static void compare(Path directory, IntFunction<Shape> shapes, int... values)
            throws IOException {
        Program.require("nbdinfo", "libnbd-bin");
        List<String> excess = new ArrayList<>();
        Map<String, GrowthCost> smaller =
                measure(directory.resolve("sites"), shapes.apply(values[0]));
        for (int i = 1; i < values.length; i++) {
            Shape shape = shapes.apply(values[i]);
            int addedExtents = shape.extents() - shapes.apply(values[i - 1]).extents();
            Map<String, GrowthCost> larger = measure(directory.resolve("sites"), shape);
            smaller.forEach((step, cost) ->
                    Objects.requireNonNull(larger.get(step))
                            .excessOver(cost, addedExtents)
                            .forEach(text -> excess.add(shape + ", " + step + ": " + text)));
            smaller = larger;
        }
        assertTrue(excess.isEmpty(), () -> String.join("\n", excess));
    }

    private static Map<String, GrowthCost> measure(Path directory, Shape shape) throws IOException {
        Files.createDirectories(directory.resolve("main/store"));
        Files.createDirectories(directory.resolve("main/others"));
        try (var main = new InProcessSite(directory.resolve("main"));
                var second = new InProcessSite(directory.resolve("second"))) {
            main.startServer("s1", ServerConfig.Scrub.DEFAULT);
            second.startServer("s1", ServerConfig.Scrub.DEFAULT);
            main.run("settings --balancer off");
            main.run("store add main DIR/store --no-key --save-kit DIR/kit");
            main.pullFrom(second);
            second.pullFrom(main);
            return runSteps(new GrowthCase(shape, main, second));
        } finally {
            FileTree.delete(directory);
        }
    }

    private static Map<String, GrowthCost> runSteps(GrowthCase sites) {
        System.out.println("growth: " + GrowthCost.HEADER + "  " + sites.shape());
        Map<String, GrowthCost> costs = new LinkedHashMap<>();
        for (GrowthSteps.Step step : GrowthSteps.all()) {
            GrowthCost cost = GrowthCost.measure(sites::requests, () -> sites.run(step));
            System.out.println("growth: " + cost.row() + "  " + step.name());
            costs.put(step.name(), cost);
        }
        return costs;
    }
}
