package io.ashlar.ops.health.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ashlar.common.config.Version;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.ops.health.BundleReport;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes a support bundle as a ZIP file. An entry that fails or hangs is only listed as missing.
 */
public final class BundleWriter {

    /** Few enough to add little load to a cluster in trouble. */
    private static final int THREADS = 4;

    private record Index(String version, String createdAt, List<BundleReport.Missing> missing) {}

    private BundleWriter() {}

    /**
     * Creates the file, which only its owner can read. Entries are collected in their order.
     *
     * @param timeout the time for all entries together
     * @throws StorageException if the file exists or cannot be written
     */
    public static BundleReport write(Path file, List<BundleEntry> entries, Duration timeout) {
        FileChannel channel = create(file);
        try (channel;
                ZipOutputStream zip = new ZipOutputStream(Channels.newOutputStream(channel))) {
            List<BundleReport.Missing> missing = collect(zip, entries, timeout);
            add(
                    zip,
                    "index.json",
                    Json.text(new Index(Version.CURRENT, Instant.now().toString(), missing)));
            zip.finish();
            return new BundleReport(file.toString(), channel.size(), missing);
        } catch (IOException e) {
            var _ = file.toFile().delete();
            throw StorageException.io("cannot write " + file, e);
        }
    }

    private static FileChannel create(Path file) {
        try {
            return PrivateFiles.open(file, CREATE_NEW, WRITE);
        } catch (FileAlreadyExistsException e) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "%s %s: give the name of a new file"
                            .formatted(file, Files.isDirectory(file) ? "is a directory" : "exists"),
                    e);
        } catch (IOException e) {
            throw StorageException.io("cannot write " + file, e);
        }
    }

    private static List<BundleReport.Missing> collect(
            ZipOutputStream zip, List<BundleEntry> entries, Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        ExecutorService threads =
                Executors.newFixedThreadPool(THREADS, Thread.ofPlatform().daemon().factory());
        try {
            List<Future<String>> results =
                    entries.stream().map(entry -> threads.submit(() -> redacted(entry))).toList();
            List<BundleReport.Missing> missing = new ArrayList<>();
            for (int i = 0; i < entries.size(); i++) {
                String name = entries.get(i).name();
                try {
                    long left = deadline - System.nanoTime();
                    add(zip, name, results.get(i).get(left, TimeUnit.NANOSECONDS));
                } catch (ExecutionException e) {
                    String why = Reason.of(Objects.requireNonNullElse(e.getCause(), e));
                    missing.add(new BundleReport.Missing(name, Redaction.ofText(why)));
                } catch (TimeoutException _) {
                    missing.add(
                            new BundleReport.Missing(
                                    name, "no answer within " + timeout.toSeconds() + " s"));
                }
            }
            return missing;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static String redacted(BundleEntry entry) throws Exception {
        String text = entry.content().call();
        return entry.name().endsWith(".json") ? Redaction.ofJson(text) : Redaction.ofText(text);
    }

    private static void add(ZipOutputStream zip, String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(UTF_8));
        zip.closeEntry();
    }
}
