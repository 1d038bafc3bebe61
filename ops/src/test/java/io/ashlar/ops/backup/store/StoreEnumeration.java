package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.backup.store.StoreScenario.History;
import io.ashlar.ops.backup.store.StoreScenario.Operation;
import io.ashlar.ops.backup.store.StoreScenario.Step;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs a {@link StoreScenario} for every fault at every request. */
final class StoreEnumeration {
    private final History history;
    private final UnaryOperator<ObjectStore> bug;
    private final Random random = new Random(33);

    StoreEnumeration(History history, UnaryOperator<ObjectStore> bug) {
        this.history = history;
        this.bug = bug;
    }

    /** The requests of a command without a fault, which must succeed. */
    private int requests(Operation operation) {
        StoreScenario scenario = new StoreScenario(history, bug);
        int requests = scenario.run(new Step(operation));
        assertEquals(List.of(), scenario.failures());
        scenario.check();
        return requests;
    }

    private static List<FaultyStore.Fault> faults(int requests) {
        return IntStream.range(0, requests)
                .boxed()
                .flatMap(request ->
                        Stream.of(FaultyStore.Kind.values())
                                .map(kind -> new FaultyStore.Fault(request, kind)))
                .toList();
    }

    void alone(Operation operation) {
        for (FaultyStore.Fault fault : faults(requests(operation))) {
            Step step = new Step(operation).with(fault);
            check(step.toString(), scenario -> scenario.run(step));
        }
    }

    /** The second command runs as a whole before each request of the first. */
    void nested(Operation first, Operation second) {
        int requests = requests(first);
        for (int pause = 0; pause < requests; pause++) {
            together(new Step(first).pausedAt(pause), new Step(second), false);
            together(new Step(first).pausedAt(pause), new Step(second), true);
        }
    }

    /**
     * Each request of either command gets each fault while both run, and the first's lock expires.
     *
     * @param samples for each fault, so many pairs of requests at which the commands pause
     */
    void withFaults(Operation first, Operation second, int samples) {
        int one = requests(first);
        int two = requests(second);
        for (int sample = 0; sample < samples; sample++) {
            for (FaultyStore.Fault fault : faults(one)) {
                together(
                        new Step(first, fault, random.nextInt(fault.request() + 1)),
                        new Step(second).pausedAt(random.nextInt(2 * two)),
                        true);
            }
            for (FaultyStore.Fault fault : faults(two)) {
                together(
                        new Step(first).pausedAt(random.nextInt(one)),
                        new Step(second, fault, random.nextInt(2 * two)),
                        true);
            }
        }
    }

    /** Both commands pause at every pair of requests, and the first's lock expires. */
    void interleaved(Operation first, Operation second) {
        int one = requests(first);
        int two = requests(second);
        for (int i = 0; i < one; i++) {
            for (int j = 0; j < two; j++) {
                together(new Step(first).pausedAt(i), new Step(second).pausedAt(j), true);
            }
        }
    }

    private void together(Step first, Step second, boolean lockExpires) {
        check(
                first + " and " + second + (lockExpires ? ", lock expired" : ""),
                scenario -> scenario.run(first, second, lockExpires));
    }

    private void check(String what, Consumer<StoreScenario> commands) {

        StoreScenario scenario = new StoreScenario(history, bug);
        try {
            commands.accept(scenario);
            scenario.check();
        } catch (AssertionError | StorageException e) {
            throw new AssertionError(
                    "%s store, %s: %s".formatted(history, what, e.getMessage()), e);
        }
    }
}
