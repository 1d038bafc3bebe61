package io.ashlar.ops.backup.api;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.job.OfferedStores;
import io.ashlar.ops.api.job.RunningJob;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.backup.BackupRestore;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.volume.RevertReport;
import io.ashlar.ops.volume.RewritesReport;
import io.ashlar.ops.volume.SnapshotRevert;
import io.ashlar.ops.volume.TransferReport;
import io.ashlar.ops.volume.UndoOptions;
import io.ashlar.ops.volume.VolumeRewrite;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.LongStream;

/** The routes that show, finish and undo a volume's revert, restore or import. */
public record RewriteRoutes(ApiSettings settings, JobRunner jobs) {

    private static final String ONE = "/v1/volumes/{volume}/rewrite";

    record Rewrite(
            @JsonPropertyDescription("`revert`, `restore` or `import`.") String kind,
            String description,
            @JsonPropertyDescription("`running`, `undoing` or `interrupted`.")
                    @TextForm(values = {"running", "undoing", "interrupted"})
                    String state,
            @JsonPropertyDescription("The snapshot that keeps the volume's previous content.")
                    Optional<String> keptSnapshot,
            @JsonPropertyDescription("Whether there is a way back.") boolean undoable) {}

    public List<Route> routes() {
        return List.of(
                Route.of(
                                "GET " + ONE,
                                "getRewrite",
                                READ,
                                "Shows a volume's revert, restore or import that has not ended.")
                        .answers(200, Rewrite.class, RewriteRoutes::show),
                Route.of(
                                "POST " + ONE + "/finish",
                                "finishRewrite",
                                CHANGE_VOLUMES,
                                "Finishes an interrupted revert or restore.")
                        .answers(202, Job.class, this::finish),
                Route.of(
                                "POST " + ONE + "/undo",
                                "undoRewrite",
                                CHANGE_VOLUMES,
                                "Gives a volume the content that it had before its interrupted rewrite. A volume that a restore has created is deleted.")
                        .answers(202, Job.class, this::undo));
    }

    private static Rewrite show(Call call) {
        VolumeRow volume = call.cluster().volume(call.volume()).volume();
        Answer.Rewrites found =
                call.cluster()
                        .ask(
                                new Query.ListRewrites(Optional.of(volume.id()), Optional.empty()),
                                Answer.Rewrites.class);
        RewriteRow row =
                found.rows().stream()
                        .findFirst()
                        .orElseThrow(() -> VolumeRewrite.noRewrite(volume.name()));
        RewritesReport.Rewrite report =
                RewritesReport.Rewrite.of(volume.name(), row, found.nowMillis());
        return new Rewrite(
                report.kind(),
                row.source().description(),
                report.state(),
                report.previous(),
                report.undoable());
    }

    /**
     * Starts a job that ends a rewrite, unless an earlier attempt of the job has ended it and could
     * not report that.
     */
    private Job end(
            Call call,
            Function<RunningJob, String> store,
            BiFunction<RunningJob, VolumeRewrite, JobResult> work) {
        String name = call.volume();
        JobRunner.requireForNewJob(call, () -> call.cluster().volume(name));
        return jobs.startCopy(
                call,
                name,
                store,
                job -> {
                    VolumeRewrite rewrite =
                            new VolumeRewrite(
                                    job.cluster(),
                                    job.cluster().volume(name).volume(),
                                    job::warn,
                                    () -> attemptId(job, job.attempt()));
                    boolean ended =
                            LongStream.range(1, job.attempt())
                                    .anyMatch(earlier -> rewrite.hasEnded(attemptId(job, earlier)));
                    return ended ? JobResult.NONE : work.apply(job, rewrite);
                });
    }

    /** The store of the volume's unfinished restore; empty if there is none. */
    private static String store(RunningJob job, String volume) {
        return new VolumeRewrite(job.cluster(), job.cluster().volume(volume).volume(), job::warn)
                .unfinished()
                .map(row -> row.source().store())
                .orElse("");
    }

    private static UUID attemptId(RunningJob job, long attempt) {
        return UUID.nameUUIDFromBytes(
                (job.id() + "/" + job.createdAt() + "/" + attempt)
                        .getBytes(StandardCharsets.UTF_8));
    }

    private Job finish(Call call) {
        return end(
                call,
                job -> store(job, call.volume()),
                (job, rewrite) -> finish(job, call, rewrite));
    }

    private JobResult finish(RunningJob job, Call call, VolumeRewrite rewrite) {
        String volume = call.volume();
        RewriteRow row = rewrite.unfinished().orElseThrow(() -> VolumeRewrite.noRewrite(volume));
        if (row.source().kind() == RewriteSource.Kind.REVERT) {
            RevertReport done =
                    new SnapshotRevert(job.cluster(), job, job::warn).finish(rewrite, row, false);
            return JobResult.overwritten(done.bytes(), Optional.of(done.before()));
        }
        // A token gives access to no file or store but those of this instance.
        OfferedStores stores = OfferedStores.of(settings, job.cluster());
        Optional<String> name = stores.nameAt(row.source().store());
        if (row.source().skipUnreadable() || name.isEmpty()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "this API instance cannot finish the %s: run 'ashlar rewrite finish %s'"
                            .formatted(row.source().description(), volume));
        }
        BackupStoreAccess store = stores.named(name.get());
        TransferReport done =
                BackupRestore.finish(
                                job.cluster(),
                                rewrite,
                                row,
                                store,
                                BackupRoutes.caller(call),
                                false,
                                () -> job,
                                job::warn)
                        .transfer();
        return JobResult.overwritten(done.bytes(), done.before());
    }

    private Job undo(Call call) {
        return end(
                call,
                _ -> "",
                (_, rewrite) -> {
                    rewrite.undo(UndoOptions.DEFAULT);
                    return JobResult.NONE;
                });
    }
}
