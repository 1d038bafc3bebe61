package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Two sites on which the {@link GrowthSteps} run once, and what clients do to the volume "db". */
record GrowthCase(Shape shape, InProcessSite main, InProcessSite second) {

    private static final long EXTENT_BYTES = 16L << 30;
    private static final int MIB = 1 << 20;
    private static final int WRITTEN_EXTENTS = 4;
    private static final int CHANGED_BLOCKS = 200;
    private static final Duration SAMPLE = Duration.ofMillis(1500);

    /** Compressing so little stays within what {@link GrowthCost} allows every step. */
    private static final int LITTLE_DATA_MEBIBYTES = 8;

    /** The quantities that the benchmark varies. */
    record Shape(int extents, int dataMebibytes, int snapshots, int schedules) {}

    long size() {
        return shape.extents() * EXTENT_BYTES;
    }

    long requests() {
        return main.requests() + second.requests();
    }

    /** Gives other volumes ten schedules each, and waits for the last one's backup. */
    void addSchedules() {
        int volumes = shape.schedules() / 10;
        for (int i = 1; i <= volumes; i++) {
            main.run("volume create other-" + i + " --size 1MiB --mirrors 1");
            for (int weeks = 1; weeks < 10; weeks++) {
                main.run("snapshot schedule other-%d --every %dw --keep 1".formatted(i, weeks));
            }
            main.run("backup schedule other-" + i + " --every 52w --store DIR/others");
        }
        if (volumes > 0) {
            main.run("backup run other-" + volumes);
        }
    }

    /** Discards the whole volume, as mkfs does. */
    void discard() {
        Program.run(
                InProcessSite.LIMIT,
                "/usr/bin/python3",
                "-m",
                "nbd",
                "-u",
                uri(),
                "-c",
                "for at in range(0, h.get_size(), 1 << 31): h.trim(1 << 31, at)",
                "-c",
                "h.flush()");
    }

    void listAllocation() {
        Program.run(InProcessSite.LIMIT, "nbdinfo", "--map", uri());
    }

    /** Imports a snapshot through its NBD export, and waits for the copy. */
    void importLive() {
        main.run("volume import live " + uri() + "@new --live --mirrors 1");
        main.run("source wait live");
    }

    private String uri() {
        return "nbd://" + main.nbd() + "/db";
    }

    void write() {
        try (BulkConnection client = BulkConnection.attach(NbdConnector.PLAIN, main.nbd(), "db")) {
            for (int i = 0; i < shape.dataMebibytes(); i++) {
                client.write(offset(i), content(i, MIB));
            }
            client.flush();
        }
    }

    /** Reads what {@link #write} wrote, so that no operation is cheap because it skips the data. */
    void verify(InProcessSite site, String volume) {
        try (BulkConnection client =
                BulkConnection.attach(NbdConnector.PLAIN, site.nbd(), volume)) {
            for (int i = 0; i < shape.dataMebibytes(); i++) {
                assertArrayEquals(content(i, MIB), client.read(offset(i), MIB), volume);
            }
        }
    }

    /** Writes the same blocks, however many snapshots lie between them. */
    void takeSnapshots() {
        try (BulkConnection client = BulkConnection.attach(NbdConnector.PLAIN, main.nbd(), "db")) {
            for (int i = 0; i < CHANGED_BLOCKS; i++) {
                if (i % (CHANGED_BLOCKS / shape.snapshots()) == 0) {
                    main.run("snapshot create db@s" + i);
                }
                client.write(size() - MIB + (long) i * Blocks.SIZE, content(i, Blocks.SIZE));
            }
            client.flush();
        }
    }

    private long offset(int mebibyte) {
        return mebibyte % WRITTEN_EXTENTS * (size() / WRITTEN_EXTENTS) + (long) mebibyte * MIB;
    }

    private static byte[] content(int seed, int length) {
        byte[] data = new byte[length];
        new SplittableRandom(seed).nextBytes(data);
        return data;
    }

    /** Waits until the servers have noticed that they must compress. */
    void awaitCompression() {
        long expected = GrowthCost.readWriteCounter() + (long) shape.dataMebibytes() * MIB / 2;
        Await.until(
                "compression starts",
                InProcessSite.LIMIT,
                () -> GrowthCost.readWriteCounter() > expected);
    }

    /**
     * Runs a step. If it wrote much, this also waits for the compression that follows, which would
     * otherwise count towards an arbitrary later step.
     */
    void run(GrowthSteps.Step step) {
        long before = GrowthCost.readWriteCounter();
        step.action().accept(this);
        if (shape.dataMebibytes() > LITTLE_DATA_MEBIBYTES
                && GrowthCost.readWriteCounter() - before > 4 * MIB) {
            Await.until("background writes end", InProcessSite.LIMIT, GrowthCase::writesLittle);
        }
    }

    /** Samples the write rate. Compression writes at least 2 MiB each second. */
    private static boolean writesLittle() {
        long before = GrowthCost.readWriteCounter();
        long end = System.nanoTime() + SAMPLE.toNanos();
        Await.until("the sample ends", InProcessSite.LIMIT, () -> System.nanoTime() - end > 0);
        return GrowthCost.readWriteCounter() - before < MIB;
    }

    /** Restarts the servers, and waits until each has scrubbed its device once. */
    void startAndScrub() {
        long rounds = main.count("scrub.rounds"::equals);
        for (String server : List.of("s1", "s2")) {
            main.forgetScrubs(server);
            main.startServer(
                    server,
                    new ServerConfig.Scrub(
                            1L << 30, Duration.ofDays(1), /* followsCapacity= */ false));
        }
        Await.until(
                "the scrubs end",
                InProcessSite.LIMIT,
                () -> main.count("scrub.rounds"::equals) >= rounds + 2);
    }
}
