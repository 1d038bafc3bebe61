package io.ashlar.ops.runner;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.DrillTarget;
import io.ashlar.ops.backup.store.RestoreDrill;
import io.ashlar.ops.backup.store.SharedStores;
import io.ashlar.ops.backup.store.StoredBytes;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.work.Outcome;
import io.ashlar.ops.work.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs one restore drill of a backup schedule, a volume at a time. One thread calls {@link
 * #run}; any thread may cancel it.
 */
final class DrillJob extends Task<DrillRow, Command.EndDrill> {
    private static final Logger LOG = LoggerFactory.getLogger(DrillJob.class);

    /**
     * The time in which servers free the space of the previous temporary volume, and report that.
     */
    private static final Duration RECLAIM_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RECLAIM_POLL = Duration.ofSeconds(1);

    private final DrillRun run;
    private final JobRow job;
    private final String runnerName;
    private final BackupJob.Context context;
    private final SharedStores stores;
    private final RunCalls calls;
    private final List<String> damage = new ArrayList<>();
    private Optional<VolumeId> temporary = Optional.empty();

    DrillJob(DrillRow drill, JobRow job, BackupJob.Context context, SharedStores stores) {
        super("drill of backup schedule", job.id(), drill.run().orElseThrow(), drill);
        this.run = drill.run().orElseThrow();
        this.job = job;
        this.runnerName = drill.state().runnerName();
        this.context = context;
        this.stores = stores;
        this.calls = new RunCalls(context.metadata(), context.clock(), this::isCancelled);
    }

    @Override
    protected Command.EndDrill run() {
        String failure = "";
        try {
            drillAll();
        } catch (StorageException e) {
            // An empty text would stand for success.
            failure =
                    Optional.ofNullable(e.getMessage())
                            .filter(text -> !text.isBlank())
                            .orElse(e.code().name());
        } catch (RuntimeException | Error e) {
            if (!isCancelled()) {
                LOG.error("the drill of backup schedule {} failed unexpectedly", job.id(), e);
            }
            failure = e.toString();
        }
        if (damage.isEmpty()) {
            return new Command.EndDrill(run, failure, false);
        }
        int more = damage.size() - (failure.isEmpty() ? 1 : 0);
        return new Command.EndDrill(
                run,
                damage.getFirst() + (more > 0 ? "; %d more volumes failed".formatted(more) : ""),
                true);
    }

    /** It continues after damage, so that all of it is recorded before the next backup. */
    private void drillAll() {
        ClusterId cluster = calls.repeat(MetadataClient::clusterId);
        DrillHolds holds = DrillHolds.of(cluster, calls);
        ClusterAccess access = ClusterAccess.over(context.metadata(), context::tls);
        try (Backups backups =
                stores.use(() ->
                        BackupStoreAccess.of(job.task()).open(access, /* uncached= */ true))) {
            for (VolumeId id : job.volumes()) {
                try {
                    drill(backups, cluster, holds, read(id));
                } catch (RestoreDrill.Damaged e) {
                    damage.add(String.valueOf(e.getMessage()));
                } catch (StorageException e) {
                    if (e.code() != ErrorCode.NOT_FOUND || isScheduled(id)) {
                        throw e;
                    }
                }
            }
        }
    }

    private VolumeRow read(VolumeId id) {
        return calls.ask(new Query.ReadVolume(id), Answer.Volume.class).view().volume();
    }

    /** A volume that is deleted leaves its schedule. */
    private boolean isScheduled(VolumeId id) {
        return calls.ask(new Query.ListJobs(List.of(id)), Answer.Jobs.class).jobs().stream()
                .anyMatch(now -> now.id() == job.id());
    }

    private void drill(Backups backups, ClusterId cluster, DrillHolds holds, VolumeRow source)
            throws RestoreDrill.Damaged {
        try {
            holds.releaseEnded(backups, source.name());
        } catch (StorageException e) { // a store that refuses changes can still be restored from
            LOG.warn("cannot release the holds of earlier drills: {}", e.getMessage());
        }
        List<String> names =
                Stream.concat(Stream.of(source.name()), source.formerNames().stream()).toList();
        Backup passed =
                new RestoreDrill(
                                backups,
                                holds.id(run),
                                "a restore drill (runner '%s')".formatted(runnerName),
                                backup -> attach(create(backups, source, backup)))
                        .run(
                                new RestoreDrill.Subject(
                                        cluster,
                                        source.id(),
                                        names,
                                        job.state().succeededMillis()));
        LOG.info(
                "backup {}@{} in {} passed its restore drill",
                passed.volume(),
                passed.name(),
                job.task().store());
    }

    /** The leader deletes the last temporary volume when the drill ends. */
    private VolumeView create(Backups backups, VolumeRow source, Backup backup) {
        List<Long> plain = backups.sizeIn(source, backup).toList();
        temporary.ifPresent(id -> calls.submit(new Command.DeleteDrillVolume(run, id)));
        try {
            return create(source, backup, plain);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.NO_SPACE || !StoredBytes.compresses(source)) {
                throw e;
            }
            StoredBytes stored = StoredBytes.atMost(source);
            backups.restoreTo(backup, stored, false, _ -> calls.checkNotCancelled());
            VolumeView view = create(source, backup, stored.bytes().toList());
            if (!StoredBytes.compresses(view.volume())) {
                throw e; // the leader runs an earlier version, or the setting has changed
            }
            return view;
        }
    }

    private VolumeView create(VolumeRow source, Backup backup, List<Long> bytesByExtent) {
        Command command =
                new Command.CreateDrillVolume(
                        run, UUID.randomUUID(), source.id(), backup.size(), bytesByExtent);
        long startNanos = context.clock().nanos();
        while (true) {
            try {
                VolumeView view =
                        calls.repeat(group -> group.submit(command, Answer.Volume.class)).view();
                temporary = Optional.of(view.volume().id());
                return view;
            } catch (StorageException e) {
                if (e.code() != ErrorCode.NO_SPACE
                        || temporary.isEmpty()
                        || context.clock().nanos() - startNanos > RECLAIM_TIMEOUT.toNanos()) {
                    throw e;
                }
                calls.pause(RECLAIM_POLL);
            }
        }
    }

    /** The volume's name is random and never reused, so a connection needs no confirmation. */
    private DrillTarget attach(VolumeView view) {
        List<ServerRow> servers =
                calls.ask(new Query.ListServers(), Answer.Servers.class).servers();
        BulkExport export =
                new BulkExport(
                        Addresses.of(view, servers),
                        view.volume().name(),
                        context.tls(),
                        calls::checkNotCancelled,
                        BulkExport.TIMEOUT);
        try {
            return DrillTarget.attach(export);
        } catch (StorageException e) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "cannot attach the temporary volume (with --nbd-access, runners need 'rw' for '%s*'): %s"
                            .formatted(DrillVolume.PREFIX, e.getMessage()),
                    e);
        }
    }

    @Override
    protected void report(Outcome<Command.EndDrill> result) {
        Command.EndDrill end = result.orElse(e -> new Command.EndDrill(run, e.toString(), false));
        context.metadata().submit(end, Answer.Done.class);
        if (!end.failure().isEmpty()) {
            LOG.warn("the {} failed: {}", this, end.failure());
        }
        wake();
    }

    @Override
    protected void onCancel() {
        LOG.warn("cancelling the {}", this);
    }
}
