package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.store.Backups;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests scheduled backups whose runners are killed or frozen while they upload data. */
@Tag("long")
class RunnerIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int SIZE = 96 << 20;
    private static final int PIECE = 4 << 20;
    private static final List<String> VOLUMES = List.of("killed", "frozen");

    @TempDir Path store;
    @TempDir Path manual;

    private final Map<String, Program> runners = new ConcurrentHashMap<>();

    /** A run whose runner was stopped, and the SHA-256 of its volume. */
    private record Stopped(Program runner, long epoch, String content) {}

    @AfterEach
    void killRunners() {
        runners.values().forEach(Program::close);
    }

    @Test
    void aSuccessorFinishesTheBackupAndNoSnapshotRemains() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start("RunnerIT", "-Dashlar.timeout.runner-session=10s");
                ExecutorService threads = Executors.newCachedThreadPool()) {
            MetadataClient group = cluster.metadata();
            Stream.of("r1", "r2")
                    .forEach(name -> runners.put(name, cluster.daemon("runner", "--name", name)));
            Future<Stopped> first = threads.submit(() -> stopInMidBackup(cluster, group, "killed"));
            Future<Stopped> second =
                    threads.submit(() -> stopInMidBackup(cluster, group, "frozen"));
            Map<String, Stopped> stopped = Map.of("killed", first.get(), "frozen", second.get());
            first.get().runner().close();

            // The jobs' snapshots must be deleted even though no runner is alive.
            Await.until(
                    "both sessions have ended",
                    LIMIT,
                    () -> jobs(group, List.of()).runners(),
                    List::isEmpty);
            VOLUMES.forEach(name -> assertEquals(List.of(), cluster.volume(name).snapshots()));

            runners.put("r3", cluster.daemon("runner", "--name", "r3"));
            for (String name : VOLUMES) {
                long epoch = Objects.requireNonNull(stopped.get(name)).epoch();
                JobState state =
                        Await.until(
                                "the successor has run " + name,
                                LIMIT,
                                () -> job(cluster, group, name).state(),
                                now -> now.epoch() > epoch && !now.running() && !now.requested());
                assertEquals("", state.failure());
            }

            // The replaced runner resumes its old job, and must not damage anything.
            second.get().runner().resume();
            Await.until(
                    "the frozen runner is back",
                    LIMIT,
                    () -> jobs(group, List.of()).runners(),
                    alive -> alive.size() == 2);
            cluster.ashlar("backup", "run", "frozen");
            cluster.ashlar("backup", "drill", "frozen");

            for (String name : VOLUMES) {
                assertEquals(List.of(), cluster.volume(name).snapshots());
                cluster.ashlar(
                        "backup",
                        "restore",
                        name,
                        "--to",
                        name + "-copy",
                        "--mirrors",
                        "1",
                        "--store",
                        store.toString());
                assertEquals(
                        Objects.requireNonNull(stopped.get(name)).content(),
                        content(cluster, name + "-copy"));
            }
            String listed =
                    cluster.ashlar("backup", "create", "killed-copy", "--store", manual.toString());
            assertTrue(
                    cluster.ashlar("volume", "show", "killed-copy").contains(" in " + manual),
                    listed);
            try (Backups backups = Backups.open(store.toString(), Optional.empty())) {
                assertEquals(
                        VOLUMES.size(), backups.list(Optional.empty()).size(), "after pruning");
                assertTrue(
                        new String(backups.tables(Optional.empty()), StandardCharsets.UTF_8)
                                .contains("\"name\":\"frozen\""));
            }
        }
    }

    /** Repeats with new data if the backup was complete before the signal arrived. */
    private Stopped stopInMidBackup(LocalCluster cluster, MetadataClient group, String name) {
        assertInstanceOf(
                Answer.Volume.class,
                group.submit(
                        new Command.CreateVolume(
                                UUID.randomUUID(), name, SIZE, 0, new VolumePolicy(1, 1))));
        for (int attempt = 0; attempt < 10; attempt++) {
            String content = fill(cluster, name);
            Set<String> packs = objects(name, "packs");
            Set<String> roots = objects(name, "backups");
            long before = attempt == 0 ? 0 : job(cluster, group, name).state().epoch();
            if (attempt == 0) {
                cluster.ashlar(
                        "backup",
                        "schedule",
                        name,
                        "--every",
                        "52w",
                        "--keep",
                        "1",
                        "--store",
                        store.toString());
            } else {
                group.submit(new Command.RequestJob(job(cluster, group, name).id(), before));
            }
            JobState run =
                    Await.until(
                            "a runner has " + name,
                            LIMIT,
                            () -> job(cluster, group, name).state(),
                            now -> now.epoch() > before);
            Await.until(
                    "a pack of " + name + " is stored",
                    LIMIT,
                    () -> objects(name, "packs"),
                    now -> !packs.containsAll(now));
            Program runner = Objects.requireNonNull(runners.get(run.runnerName()), run::toString);
            runner.pause();
            if (roots.equals(objects(name, "backups"))
                    && job(cluster, group, name).state().runningIn(run.epoch())) {
                return new Stopped(runner, run.epoch(), content);
            }
            runner.resume();
            Await.until(
                    "the run has ended",
                    LIMIT,
                    () -> job(cluster, group, name).state(),
                    now -> !now.running());
        }
        throw new AssertionError(
                "every backup of " + name + " ended before its runner was stopped");
    }

    private static String fill(LocalCluster cluster, String name) {
        byte[] data = new byte[PIECE];
        SplittableRandom random = new SplittableRandom();
        MessageDigest digest = Sha256.digest();
        try (BulkClient volume = cluster.attach("server-1", name)) {
            for (int at = 0; at < SIZE; at += PIECE) {
                random.nextBytes(data);
                digest.update(data);
                volume.write(at, data, 0, PIECE);
            }
            volume.flush();
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static String content(LocalCluster cluster, String name) {
        MessageDigest digest = Sha256.digest();
        try (BulkClient volume = cluster.attach("server-1", name)) {
            for (int at = 0; at < SIZE; at += PIECE) {
                digest.update(volume.read(at, PIECE));
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** The complete objects in one of a volume's directories in the store. */
    private Set<String> objects(String volume, String directory) {
        String[] names =
                store.resolve(volume)
                        .resolve(directory)
                        .toFile()
                        .list((_, name) -> !name.startsWith("."));
        return names == null ? Set.of() : Set.of(names);
    }

    private static JobRow job(LocalCluster cluster, MetadataClient group, String volume) {
        return jobs(group, List.of(new VolumeId(cluster.volume(volume).id()))).jobs().getFirst();
    }

    private static Answer.Jobs jobs(MetadataClient group, List<VolumeId> volumes) {
        return assertInstanceOf(Answer.Jobs.class, group.ask(new Query.ListJobs(volumes)));
    }
}
