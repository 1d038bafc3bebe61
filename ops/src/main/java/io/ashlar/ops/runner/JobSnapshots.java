package io.ashlar.ops.runner;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Backoff;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.AbridgedViews;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.backup.store.SnapshotSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds the snapshots that the metadata leader requested for one run of a backup job, waits until
 * they are complete, and opens them for reading.
 */
final class JobSnapshots {
    private final JobRow job;
    private final RunCalls calls;
    private final Optional<TlsFiles> tls;

    JobSnapshots(JobRow job, RunCalls calls, Optional<TlsFiles> tls) {
        this.job = job;
        this.calls = calls;
        this.tls = tls;
    }

    /**
     * Waits until a volume's snapshot is complete, and opens it. The wait is bounded, because the
     * metadata leader deletes a snapshot that is not complete after a minute.
     *
     * @throws StorageException {@code NOT_FOUND} if the snapshot or the volume is gone
     */
    SnapshotSource await(VolumeId volume) {
        Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
        VolumeView view = read(volume);
        while (!snapshot(view).taken()) {
            calls.pause(backoff.next());
            view = read(volume);
        }
        // The backup records the consistency, which the owner reports after the thaw.
        Polling thaw = new Polling();
        while (snapshot(view).consistency() == Consistency.FROZEN
                && !thaw.exceeds(Consistency.REPORT_TIMEOUT)) {
            calls.pause(backoff.next());
            view = read(volume);
        }
        List<ServerRow> servers =
                calls.ask(new Query.ListServers(), Answer.Servers.class).servers();
        SnapshotRow row = snapshot(view);
        // NBD selects an export only by name, so each new connection checks that the name still
        // refers to this snapshot.
        BulkExport export =
                new BulkExport(
                        Addresses.of(view, servers),
                        view.volume().name() + "@" + row.name(),
                        tls,
                        () -> snapshot(read(volume)),
                        BulkExport.TIMEOUT);
        return new SnapshotSource(
                view, AbridgedViews.complete(row, query -> calls.ask(query, Answer.class)), export);
    }

    private VolumeView read(VolumeId volume) {
        return calls.ask(new Query.ReadVolume(volume), Answer.Volume.class).view();
    }

    /**
     * Finds this run's snapshot by the run's start time. It cannot match the snapshot of a later
     * run, because no two runs of a job have the same start time.
     */
    private SnapshotRow snapshot(VolumeView view) {
        return view.namedSnapshots().stream()
                .filter(row ->
                        row.schedule() == job.id() && row.atMillis() == job.state().startedMillis())
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "the snapshot of volume '%s' could not be taken, or was deleted to free space: see 'ashlar events'"
                                        .formatted(view.volume().name())));
    }
}
