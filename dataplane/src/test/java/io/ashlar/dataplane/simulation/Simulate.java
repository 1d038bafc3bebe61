package io.ashlar.dataplane.simulation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The entry point of {@code ops/simulate}. */
final class Simulate {

    private static final int TRACE_SHOWN = 200;

    /** Progress is printed each time after this many seeds. */
    private static final int PROGRESS_EVERY = 2_000;

    private static final Set<String> OPTIONS =
            Set.of(
                    "--from",
                    "--lines",
                    "--minutes",
                    "--planted",
                    "--replay",
                    "--save",
                    "--seeds",
                    "--threads");

    private Simulate() {}

    /** Runs seeds; exits with 1 if one of them finds a violation. */
    public static void main(String[] args) {
        Map<String, String> options = parse(args);
        if (!OPTIONS.containsAll(options.keySet())) {
            System.err.println(
                    "simulate: the options are "
                            + new TreeSet<>(OPTIONS)
                            + "; the script explains them");
            System.exit(2);
        }
        long from = number(options, "--from", 1);
        int threads = (int) number(options, "--threads", 1);
        boolean clean;
        if (options.containsKey("--planted")) {
            clean =
                    planted(
                            options.getOrDefault("--planted", ""),
                            from,
                            number(options, "--seeds", 2000),
                            options.containsKey("--save"));
        } else if (options.containsKey("--replay")) {
            clean = replay(number(options, "--replay", 0), (int) number(options, "--lines", 0));
        } else if (options.containsKey("--minutes")) {
            long end = System.nanoTime() + number(options, "--minutes", 1) * Nanos.seconds(60);
            clean = seeds(from, Long.MAX_VALUE, end, threads);
        } else {
            long to = from + number(options, "--seeds", 1000);
            clean = seeds(from, to, System.nanoTime() + Long.MAX_VALUE / 2, threads);
        }
        System.exit(clean ? 0 : 1);
    }

    private static Map<String, String> parse(String[] args) {
        Map<String, String> options = new HashMap<>();
        List<String> left = new ArrayList<>(List.of(args));
        while (!left.isEmpty()) {
            String option = left.removeFirst();
            boolean hasValue = !left.isEmpty() && !left.getFirst().startsWith("--");
            options.put(option, hasValue ? left.removeFirst() : "");
        }
        return options;
    }

    private static long number(Map<String, String> options, String name, long otherwise) {
        String text = options.getOrDefault(name, "");
        return text.isEmpty() ? otherwise : Long.parseLong(text);
    }

    private static boolean replay(long seed, int lines) {
        int shown = lines > 0 ? lines : TRACE_SHOWN;
        Simulation.Outcome outcome = Simulation.run(seed, BugInjector.NONE, shown);
        report(outcome);
        return outcome.clean();
    }

    /**
     * Runs each planted bug (or the one named) until a checker finds it.
     *
     * @param save whether to try the stored seeds first, and to store those that find the bugs
     */
    private static boolean planted(String only, long from, long atMost, boolean save) {
        Map<PlantedBug, Long> seeds =
                save ? PlantedSeeds.stored() : new EnumMap<>(PlantedBug.class);
        boolean allFound = true;
        for (PlantedBug bug : PlantedBug.values()) {
            if (only.isEmpty() || only.equals(bug.name())) {
                LongStream candidates =
                        LongStream.concat(
                                Optional.ofNullable(seeds.get(bug)).stream()
                                        .mapToLong(Long::longValue),
                                LongStream.range(from, from + atMost));
                OptionalLong found = candidates.filter(seed -> finds(seed, bug)).findFirst();
                found.ifPresentOrElse(
                        seed -> seeds.put(bug, seed),
                        () -> System.out.printf("%-30s NOT FOUND in %d seeds%n", bug, atMost));
                allFound &= found.isPresent();
            }
        }
        if (save) {
            PlantedSeeds.save(Path.of(System.getProperty("ashlar.root", ".")), seeds);
        }
        return allFound;
    }

    private static boolean finds(long seed, PlantedBug bug) {
        Optional<Violation> found = Simulation.run(seed, bug.injector()).violation();
        found.ifPresent(violation ->
                System.out.printf("%-30s found by seed %5d: %s%n", bug, seed, violation.check()));
        return found.isPresent();
    }

    /** The results of the seeds so far. Thread-safe. */
    private static final class Tally {

        private long run;
        private long answers;
        private long virtual;
        private final long began = System.nanoTime();
        private final Map<String, List<Long>> violations = new TreeMap<>();

        synchronized void add(Simulation.Outcome outcome) {
            run++;
            answers += outcome.answers();
            virtual += outcome.virtualNanos();
            outcome.violation()
                    .ifPresent(v -> {
                        List<Long> seeds =
                                violations.computeIfAbsent(v.check(), c -> new ArrayList<>());
                        seeds.add(outcome.seed());
                        if (seeds.size() == 1) {
                            report(outcome);
                        }
                    });
            if (run % PROGRESS_EVERY == 0) {
                print();
            }
        }

        synchronized boolean print() {
            double seconds = (System.nanoTime() - began) / 1e9;
            System.out.printf(
                    "%d seeds, %d violations, %.1f seeds/s, %.1f answers and %.1f virtual seconds a"
                            + " seed%n",
                    run,
                    violations.values().stream().mapToInt(List::size).sum(),
                    run / seconds,
                    (double) answers / run,
                    virtual / 1e9 / run);
            violations.forEach((check, seeds) -> System.out.println("  " + check + ": " + seeds));
            return violations.isEmpty();
        }
    }

    /** Runs share nothing, so each thread takes the next seed. */
    private static boolean seeds(long from, long to, long end, int threads) {
        AtomicLong next = new AtomicLong(from);
        Tally tally = new Tally();
        Runnable worker =
                () -> {
                    long seed = next.getAndIncrement();
                    while (seed < to && System.nanoTime() - end < 0) {
                        tally.add(Simulation.run(seed, BugInjector.NONE));
                        seed = next.getAndIncrement();
                    }
                };
        try (ExecutorService workers = Executors.newFixedThreadPool(threads)) {
            // A worker's exception ends the program with an error.
            CompletableFuture.allOf(
                            Stream.generate(() -> CompletableFuture.runAsync(worker, workers))
                                    .limit(threads)
                                    .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
        return tally.print();
    }

    private static void report(Simulation.Outcome outcome) {
        System.out.println(outcome.report());
        outcome.violation()
                .map(Violation::getCause)
                .ifPresent(cause -> cause.printStackTrace(System.out));
    }
}
