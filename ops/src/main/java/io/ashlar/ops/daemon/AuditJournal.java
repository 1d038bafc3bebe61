package io.ashlar.ops.daemon;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.LocalPeer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.report.AuditReport;
import io.ashlar.ops.work.PeriodicTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Writes each audit record that a metadata peer has applied to the logger {@code audit}, as one
 * line of JSON. A file in the peer's directory says how far it has come, so a crash repeats a few
 * records and loses none.
 */
final class AuditJournal implements Runnable {

    static final String LOGGER = "audit";

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Stays below the rate beyond which journald drops messages. */
    private static final int MAX_RECORDS = 500;

    private final LocalPeer peer;
    private final Path file;
    private final Consumer<String> out;
    private long next;

    AuditJournal(LocalPeer peer, Path directory, Consumer<String> out) {
        this.peer = peer;
        this.file = directory.resolve("audit-position");
        this.out = out;
        try {
            next = Long.parseLong(Files.readString(file).strip());
        } catch (IOException | NumberFormatException _) {
            next = 1;
        }
    }

    /** Starts a thread that runs until the result is closed. */
    static PeriodicTask start(LocalPeer peer, Path directory) {
        PeriodicTask task =
                PeriodicTask.every(
                        "write the audit records",
                        INTERVAL,
                        new AuditJournal(peer, directory, LoggerFactory.getLogger(LOGGER)::info));
        task.start();
        return task;
    }

    @Override
    public void run() {
        // After a restart, the tables are behind the position until the log is replayed.
        if (peer.read(new Query.ReadAudit(next, false, MAX_RECORDS, AuditFilter.ALL))
                        instanceof Answer.AuditRows page
                && page.next() > next) {
            page.rows()
                    .forEach(row ->
                            out.accept(Json.line(Map.of(LOGGER, AuditReport.AuditRecord.of(row)))));
            next = page.next();
            try {
                DurableFile.replace(file, next + "\n");
            } catch (IOException e) {
                throw StorageException.io("cannot write " + file, e);
            }
        }
    }
}
