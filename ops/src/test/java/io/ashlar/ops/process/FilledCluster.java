package io.ashlar.ops.process;

import static io.ashlar.ops.process.SpaceData.MIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.ops.attach.BulkClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Servers with equal, small devices. The volume "db" has one mirror, which fills its device to 70
 * %, and a backup. Its data lies in the upper two thirds of the volume.
 */
final class FilledCluster implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private static final int DEVICE_BYTES = 128 * MIB;
    private static final double FILL = 0.7;
    private static final double TOLERANCE = 0.04;

    private final LocalCluster cluster;
    private final Path directory;
    private final List<String> servers;
    private SpaceData data = SpaceData.PLAIN;
    private int mebibytes;

    FilledCluster(String name, int serverCount, Path directory) throws IOException {
        this.directory = directory;
        this.servers = IntStream.rangeClosed(1, serverCount).mapToObj(n -> "server-" + n).toList();
        TestFiles.writeKey(file("master.keys"), "2026 " + "ab".repeat(32));
        TestFiles.writeKey(file("backup.key"), "cd".repeat(32));
        this.cluster =
                LocalCluster.start(
                        name,
                        "--peers=1",
                        "--runners=1",
                        "--servers=" + serverCount,
                        "--device-bytes=" + DEVICE_BYTES,
                        "--server-option=--master-key=" + file("master.keys"));
    }

    LocalCluster cluster() {
        return cluster;
    }

    List<String> servers() {
        return servers;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** The size of the data in MiB. */
    int mebibytes() {
        return mebibytes;
    }

    /** The offset of the data in MiB. */
    int start() {
        return mebibytes / 2;
    }

    /** The size of the volume in MiB. */
    int end() {
        return start() + mebibytes;
    }

    /** The options for the store of the backup. */
    String store() {
        return " --store "
                + file("store-" + data)
                + (data == SpaceData.ENCRYPTED ? " --key " + file("backup.key") : "");
    }

    /** The option that encrypts a new volume, if "db" is encrypted. */
    String masterKey() {
        return data == SpaceData.ENCRYPTED ? " --master-key " + file("master.keys") : "";
    }

    /** The options that make a new volume encrypted or compressed like "db". */
    String dataOptions() {
        return masterKey() + (data.compressed() ? " --compression zstd" : "");
    }

    String run(String line) {
        return cluster.ashlar(line.split(" ", -1));
    }

    void assertRefused(String line) {
        String said = cluster.ashlarFails(line.split(" ", -1));
        assertTrue(said.contains("there is no room") && said.contains("is unchanged"), said);
    }

    /** Returns how many MiB of this data fill a device to 70 %. */
    int filling(SpaceData kind) {
        cluster.awaitMasterKeys(file("master.keys"), LIMIT);
        return kind.mebibytesIn(
                (long)
                        (FILL
                                * awaitSpaces("the devices are reported", _ -> true)
                                        .getFirst()
                                        .usableBytes()));
    }

    /** Creates, fills and backs up "db". */
    void fill(SpaceData kind) throws IOException {
        data = kind;
        mebibytes = filling(kind);
        run("volume create db --mirrors 1 --size " + end() + "MiB" + dataOptions());
        write(start(), end());
        Files.createDirectory(file("store-" + kind));
        run("backup create db" + store());
    }

    /** Returns a MiB of a volume whose data starts at {@code start}. */
    byte[] content(int at, int start) {
        return data.mebibyte(at - start, mebibytes);
    }

    /** Gives a range of MiB its original content. */
    void write(int first, int end) {
        try (BulkClient client = cluster.attach(serverOf("db"), "db")) {
            for (int at = first; at < end; at++) {
                client.write((long) at * MIB, content(at, start()), 0, MIB);
            }
            client.flush();
        }
    }

    /** Discards the last MiB of "db". */
    void discardLast(int count) {
        try (BulkClient client = cluster.attach(serverOf("db"), "db")) {
            client.zero((long) (end() - count) * MIB, (long) count * MIB);
            client.flush();
        }
    }

    /** Writes a raw image of this many MiB, whose data starts at {@code start}. */
    Path image(int size, int start) throws IOException {
        try (OutputStream out = Files.newOutputStream(file("image.raw"))) {
            for (int at = 0; at < size; at++) {
                out.write(content(at, start));
            }
        }
        return file("image.raw");
    }

    void assertContent(String volume) {
        assertContent(volume, at -> content(at, start()));
    }

    void assertContent(String volume, IntFunction<byte[]> expected) {
        try (BulkClient client = cluster.attach(serverOf(volume), volume)) {
            for (int at = 0; at < client.bytes() / MIB; at++) {
                assertEquals(
                        -1,
                        Arrays.mismatch(expected.apply(at), client.read((long) at * MIB, MIB)),
                        "the first wrong byte in MiB " + at + " of " + volume);
            }
        }
    }

    String serverOf(String volume) {
        return cluster.volume(volume).mirrors().getFirst().server();
    }

    String emptyServer() {
        String filled = serverOf("db");
        return servers.stream().filter(server -> !server.equals(filled)).findFirst().orElseThrow();
    }

    /** Sets a volume's number of mirrors, and waits for them. */
    void setMirrors(String volume, int count) {
        run("volume set " + volume + " --mirrors " + count);
        awaitMirrors(volume, count, _ -> true);
    }

    void awaitMirrors(String volume, int count, Predicate<String> onServer) {
        cluster.await(
                count + " mirrors in sync",
                volume,
                LIMIT,
                report ->
                        report.mirrors().size() == count
                                && report.mirrors().stream()
                                        .allMatch(mirror ->
                                                mirror.inSync() && onServer.test(mirror.server())));
    }

    /** Waits until this many devices are 70 % full, and the others are nearly empty. */
    void awaitFilled(int devices) {
        awaitSpaces(
                devices + " devices are 70 % full",
                spaces ->
                        count(spaces, FILL) == devices
                                && count(spaces, 0) == servers.size() - devices);
    }

    private static long count(List<DeviceSpace> spaces, double fill) {
        return spaces.stream()
                .filter(space ->
                        Math.abs((double) space.usedBytes() / space.usableBytes() - fill)
                                < TOLERANCE)
                .count();
    }

    private List<DeviceSpace> awaitSpaces(String what, Predicate<List<DeviceSpace>> wanted) {
        return Await.until(
                what,
                LIMIT,
                () ->
                        cluster.metadata().serverDetails().reports().values().stream()
                                .flatMap(report -> report.devices().stream())
                                .toList(),
                spaces -> spaces.size() == servers.size() && wanted.test(spaces));
    }

    List<RewriteRow> rewrites() {
        return cluster.metadata()
                .ask(
                        new Query.ListRewrites(Optional.empty(), Optional.empty()),
                        Answer.Rewrites.class)
                .rows();
    }

    void delete(String volume) {
        run("volume delete " + volume + " --force --snapshots --purge --yes");
    }

    @Override
    public void close() {
        cluster.close();
    }
}
