package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Snapshots, a clone, an encrypted volume, backups, a token and a publication that a released
 * version made, and local images of what each export must contain after an upgrade.
 */
final class ReleasedData {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int BYTES = 8 << 20;
    private static final List<String> VOLUMES = List.of("base", "clone", "secret");

    private final LocalCluster cluster;
    private final Path directory;
    private final String keys;
    private final Map<String, Path> images = new LinkedHashMap<>();

    private ReleasedData(LocalCluster cluster, Path directory, Path keys) {
        this.cluster = cluster;
        this.directory = directory;
        this.keys = keys.toString();
    }

    /** Writes a file with one master key. */
    static Path masterKeys(Path directory) throws IOException {
        Path keys = directory.resolve("master.keys");
        return TestFiles.writeKey(keys, "2026 " + "0123456789abcdef".repeat(4));
    }

    /** Uses the released command line; the cluster's servers must have these master keys. */
    static ReleasedData create(LocalCluster cluster, Path directory, Path keys) throws IOException {
        Files.createDirectory(directory.resolve("store"));
        Files.writeString(directory.resolve("backup.key"), "k".repeat(44));
        ReleasedData data = new ReleasedData(cluster, directory, keys);
        data.create();
        return data;
    }

    private void create() throws IOException {
        cluster.releasedAshlar("volume", "create", "base", "--size", BYTES + "");
        fill("base");
        snapshot("base", "first");
        change("base", "write -P 1 1M 68k", "write -z 4M 1M");
        snapshot("base", "second");
        change("base", "write -P 2 1028k 4k");

        cluster.releasedAshlar("snapshot", "clone", "base@first", "clone");
        copyImage("base@first", "clone");
        change("clone", "write -P 3 2M 8k", "write -z 6M 64k");

        cluster.releasedAshlar(
                "volume", "create", "secret", "--size", BYTES + "", "--master-key", keys);
        fill("secret");
        snapshot("secret", "first");
        change("secret", "write -P 4 3M 12k");

        // The second backup of "base" is incremental.
        for (String snapshot : List.of("base@first", "base@second", "secret@first")) {
            cluster.releasedAshlar(backup("create", snapshot));
        }
        cluster.releasedAshlar("token", "create", "reader", "--role", "viewer");
        cluster.releasedAshlar("volume", "create", "published", "--size", BYTES + "");
        cluster.releasedAshlar("volume", "publish", "published", "--node", "node-1");
    }

    /** Reads every volume and snapshot through a server; returns when all mirrors are in sync. */
    void assertIntact(String server) {
        String address = cluster.uri(server, "");
        images.forEach((export, image) -> assertIdentical(image.toString(), address + export));
        VOLUMES.forEach(volume -> cluster.awaitInSync(volume, LIMIT));
    }

    /** Uses this build to write, take a snapshot and run a scheduled backup to a second store. */
    void useBeforeRollback() throws IOException {
        change("clone", "write -P 6 5M 36k", "write -z 1M 512k");
        cluster.ashlar("snapshot", "create", "clone@upgraded");
        copyImage("clone", "clone@upgraded");
        cluster.ashlar(backup("create", "clone@upgraded"));
        change("clone", "write -P 7 5M 4k");
        try (Program _ = cluster.startRunner("runner-1", directory)) {
            cluster.ashlar("backup", "schedule", "clone", "--every=1w", secondStore());
            cluster.ashlar("backup", "run", "clone");
        }
        cluster.ashlar("token", "create", "upgraded", "--role", "viewer");
    }

    /** Uses the released command line to find what {@link #useBeforeRollback} has made. */
    void useAfterRollback() throws IOException {
        assertTrue(cluster.releasedAshlar("token", "list").contains("upgraded"));
        assertTrue(cluster.releasedAshlar("backup", "schedules").contains("second-store"));
        cluster.releasedAshlar("backup", "restore", "clone", "--to", "scheduled", secondStore());
        copyImage("clone", "scheduled");
        change("clone", "write -P 8 5M 8k");
    }

    private String secondStore() throws IOException {
        return "--store=" + Files.createDirectories(directory.resolve("second-store"));
    }

    /**
     * Uses this build to restore the old backups, extend and prune their chain, and write to the
     * old volumes.
     */
    void useAfterUpgrade() throws IOException {
        assertEquals(Optional.of("2026"), cluster.volume("secret").masterKey());
        assertTrue(cluster.ashlar("token", "list").contains("reader"));
        assertEquals(1, cluster.volume("published").publications().size());
        cluster.ashlar("volume", "unpublish", "published", "--node", "node-1");
        cluster.ashlar(backup("restore", "base@second", "--to", "restored"));
        copyImage("base@second", "restored");
        cluster.ashlar(backup("restore", "secret@first", "--to", "opened", "--master-key", keys));
        copyImage("secret@first", "opened");

        for (String volume : VOLUMES) {
            change(volume, "write -P 5 1020k 16k", "write -z 7M 4k");
        }
        cluster.ashlar(backup("create", "base"));
        cluster.ashlar(backup("restore", "base", "--to", "continued"));
        copyImage("base", "continued");
        cluster.ashlar(backup("verify"));
        cluster.ashlar(backup("prune", "base", "--keep", "1"));
        cluster.ashlar(backup("restore", "base", "--to", "pruned"));
        copyImage("base", "pruned");
        String verified = cluster.releasedAshlar(backup("verify", "base"));
        assertEquals(1, verified.lines().filter(line -> line.endsWith("sound")).count(), verified);

        cluster.ashlar("snapshot", "delete", "base@second", "--yes");
        images.remove("base@second");
    }

    static void assertIdentical(String image, String copy) {
        Clients.compareRaw(LIMIT, image, copy);
    }

    private void fill(String volume) throws IOException {
        byte[] content = new byte[BYTES];
        new Random(volume.hashCode()).nextBytes(content);
        Path image = Files.write(directory.resolve(volume + ".img"), content);
        images.put(volume, image);
        Clients.copyAndFlush(LIMIT, image.toString(), cluster.uri("server-1", volume));
    }

    /** Applies {@code qemu-io} commands to the volume and to its image. */
    private void change(String volume, String... commands) {
        for (String target : List.of(cluster.uri("server-2", volume), image(volume).toString())) {
            Stream<String> options = Stream.of(commands).flatMap(c -> Stream.of("-c", c));
            Program.run(
                    LIMIT,
                    Stream.concat(Stream.of("qemu-io", "-f", "raw", target), options)
                            .toArray(String[]::new));
        }
    }

    private void snapshot(String volume, String name) throws IOException {
        cluster.releasedAshlar("snapshot", "create", volume + "@" + name);
        copyImage(volume, volume + "@" + name);
    }

    private void copyImage(String from, String to) throws IOException {
        images.put(to, Files.copy(image(from), directory.resolve(to + ".img")));
    }

    private Path image(String export) {
        return Objects.requireNonNull(images.get(export), export);
    }

    private String[] backup(String... words) {
        String store = directory.resolve("store").toString();
        String key = directory.resolve("backup.key").toString();
        return Stream.of(List.of("backup"), List.of(words), List.of("--store", store, "--key", key))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }
}
