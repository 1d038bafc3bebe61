package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.DiskIdentity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two clusters share a store and the names of their volumes. They create, rename, delete, back up
 * and prune, and are lost and restored. Each restore must equal a model at the chosen time.
 */
class ClusterRestoreLawTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
    private static final int STEPS = 60;

    /**
     * A cluster at one time.
     *
     * @param runs the backups of each volume, by its name then, from the runs that saved their
     *     whole group; the oldest first
     */
    private record Moment(Instant time, Map<String, List<Backup>> runs) {}

    /** A cluster, and what the test knows of its past. */
    private static final class Site {
        final ModelCluster cluster;
        final Map<Long, List<Backup>> runs = new HashMap<>();
        final List<Moment> moments = new ArrayList<>();

        Site(ModelCluster cluster) {
            this.cluster = cluster;
        }

        List<Backup> runsOf(String name) {
            return runs.computeIfAbsent(cluster.volume(name).id(), _ -> new ArrayList<>());
        }

        void remember() {
            cluster.saveRecord();
            Map<String, List<Backup>> now = new TreeMap<>();
            cluster.volumes.keySet().forEach(name -> now.put(name, List.copyOf(runsOf(name))));
            moments.add(new Moment(cluster.tick(), now));
        }
    }

    private final ModelBackups model = new ModelBackups();

    /** The times of the runs that have lost a backup. */
    private final Set<Long> pruned = new HashSet<>();

    private int clusters = 2;
    private int compared;

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("ashlar.seeds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachRestoreEqualsTheModelAtItsTime(int seed) {
        Random random = new Random(seed);
        ModelCluster first = new ModelCluster(model, 1);
        List<Site> sites = new ArrayList<>(List.of(new Site(first), new Site(first.another(2))));
        for (Site site : sites) {
            site.cluster.create("a", "b");
            backUp(site, "a", 2);
            site.remember();
        }
        for (int step = 0; step < STEPS; step++) {
            int index = random.nextInt(2);
            Site site = sites.get(index);
            if (random.nextInt(6) == 0) {
                sites.set(index, restore(site, random));
            } else {
                change(site, random);
                site.remember();
            }
        }
        assertTrue(compared > 0, "no restore had a volume");
    }

    private void change(Site site, Random random) {
        ModelCluster cluster = site.cluster;
        List<String> free =
                NAMES.stream().filter(name -> !cluster.volumes.containsKey(name)).toList();
        int action = cluster.volumes.isEmpty() ? 0 : random.nextInt(8);
        if (action == 0) {
            if (!free.isEmpty()) {
                cluster.create(free.stream().limit(random.nextInt(1, 3)).toArray(String[]::new));
            }
            return;
        }
        String name = pick(List.copyOf(cluster.volumes.keySet()), random);
        cluster.group(name)
                .forEach(each -> cluster.volume(each).data().write(0, random.nextInt(6), 1));
        switch (action) {
            case 1 -> free.stream().findFirst().ifPresent(other -> cluster.rename(name, other));
            case 2 -> cluster.delete(name);
            case 3 -> backUp(site, name, 1);
            case 4, 5 -> backUp(site, name, 2);
            default -> prune(site, backUp(site, name, 2), random.nextInt(1, 4));
        }
    }

    private static List<Backup> backUp(Site site, String name, int saved) {
        List<Backup> made = site.cluster.backUp(name, saved);
        if (made.size() == site.cluster.group(name).size()) {
            made.forEach(backup -> site.runsOf(backup.volume()).add(backup));
        }
        return made;
    }

    private void prune(Site site, List<Backup> made, int keep) {
        Set<DiskIdentity> own =
                made.stream()
                        .map(backup -> site.cluster.volume(backup.volume()).identity())
                        .collect(Collectors.toSet());
        for (String name : site.cluster.prune(made, keep)) {
            ModelVolume.Snapshot deleted = site.cluster.source(name);
            DiskIdentity disk =
                    deleted.details()
                            .identity()
                            .orElse(
                                    new DiskIdentity(
                                            deleted.cluster(), deleted.snapshot().volume()));
            assertTrue(own.contains(disk), name + " is of an unrelated volume");
            pruned.add(deleted.snapshot().atMillis());
        }
    }

    /** Returns the site that goes on: the same after a trial, and otherwise its successor. */
    private Site restore(Site site, Random random) {
        boolean latest = random.nextBoolean();
        Moment moment = latest ? site.moments.getLast() : pick(site.moments, random);
        if (!latest
                && moment.runs.values().stream()
                        .flatMap(List::stream)
                        .allMatch(backup -> pruned.contains(backup.atMillis()))) {
            return site; // not a kept time
        }
        Site next = new Site(site.cluster.another(++clusters));
        RestorePlan plan =
                next.cluster.plan(
                        Optional.of(site.cluster), Optional.of(moment.time).filter(_ -> !latest));
        Map<String, Backup> chosen = ModelCluster.chosen(plan);

        assertTrue(moment.runs.keySet().containsAll(chosen.keySet()), () -> summary(plan));
        moment.runs.forEach((name, runs) -> {
            if (runs.isEmpty() || !pruned.contains(runs.getLast().atMillis())) {
                assertEquals(
                        runs.reversed().stream().findFirst().map(Backup::fullName),
                        Optional.ofNullable(chosen.get(name)).map(Backup::fullName),
                        () -> name + " in " + summary(plan));
                compared += runs.size();
            } else {
                assertFalse(latest, () -> "the last complete run of " + name + " was pruned");
                Optional.ofNullable(chosen.get(name))
                        .ifPresent(backup ->
                                assertTrue(backup.atMillis() < runs.getLast().atMillis()));
            }
        });

        boolean trial = random.nextInt(3) == 0;
        next.cluster.restore(plan, trial);
        if (trial) {
            return site;
        }
        chosen.forEach((name, backup) -> next.runsOf(name).add(backup));
        next.remember();
        return next;
    }

    private static String summary(RestorePlan plan) {
        return plan.volumes().stream()
                .map(volume ->
                        volume.name()
                                + ": "
                                + (volume.choice()
                                                instanceof
                                                RestorePlan.Restorable(Backup backup, _, _)
                                        ? backup.fullName()
                                        : volume.choice()))
                .collect(Collectors.joining("; "));
    }

    private static <T> T pick(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }
}
