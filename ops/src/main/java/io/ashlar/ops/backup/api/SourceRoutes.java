package io.ashlar.ops.backup.api;

import static io.ashlar.ops.api.route.Access.CHANGE_CLUSTER;
import static io.ashlar.ops.api.route.Access.READ_CLUSTER;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.job.PathRedaction;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Policy;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.attach.NbdAddress;
import io.ashlar.ops.backup.LiveImport;
import io.ashlar.ops.backup.SourcesReport;
import io.ashlar.ops.backup.VolumeSources;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.report.TextForm;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The routes that list external sources, and start a live import. */
public final class SourceRoutes {

    record Source(
            @JsonPropertyDescription("The volume's name, or `~ID` if it is gone.") String volume,
            @JsonPropertyDescription("`restore` or `import`.")
                    @TextForm(values = {"restore", "import"})
                    String kind,
            @JsonPropertyDescription("The backup, or the NBD address.") String source,
            @JsonPropertyDescription(
                            "`waiting` for a runner, `copying`, `failing`, or `ended` while the backup's hold is released.")
                    @TextForm(values = {"waiting", "copying", "failing", "ended"})
                    String state,
            @JsonPropertyDescription("The bytes that are not holes.") long data,
            long copied,
            Optional<String> runner,
            Optional<String> failure) {}

    record LiveImportRequest(
            @JsonPropertyDescription("The volume to create.") @TextForm(name = true) String name,
            @JsonPropertyDescription(
                            "The NBD address, such as `nbd://host/export`. The runners and this API instance connect to it.")
                    String address,
            @JsonPropertyDescription("512, which is the default, or 4096.")
                    Optional<Integer> blockSize,
            Optional<Boolean> encrypted,
            Optional<Policy> policy,
            Optional<Map<String, String>> labels,
            @JsonPropertyDescription(
                            "Imports an export that looks like an image file, such as qcow2, unchanged. By default that is refused.")
                    Optional<Boolean> raw,
            @JsonPropertyDescription("Ends the job only when the copy has ended.")
                    Optional<Boolean> awaitCopy) {}

    private final ApiSettings settings;
    private final JobRunner jobs;
    private final PathRedaction redaction;

    public SourceRoutes(ApiSettings settings, JobRunner jobs) {
        this.settings = settings;
        this.jobs = jobs;
        this.redaction = new PathRedaction(settings);
    }

    public List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/sources",
                                "listSources",
                                READ_CLUSTER,
                                "Lists the backups and NBD exports from which volumes still read.")
                        .lists(Source.class, call -> call.paging().of(list(call), Source::volume)),
                Route.of(
                                "POST /v1/live-imports",
                                JobRunner.IMPORT,
                                CHANGE_CLUSTER,
                                "Creates a volume from an NBD export. By default, the job ends as soon as the volume can be used.")
                        .answers(202, LiveImportRequest.class, Job.class, this::importLive));
    }

    private List<Source> list(Call call) {
        return SourcesReport.of(VolumeSources.list(call.cluster())).sources().stream()
                .map(one ->
                        new Source(
                                one.volume(),
                                one.kind(),
                                one.source(),
                                one.state(),
                                one.dataBytes(),
                                one.copiedBytes(),
                                one.runner(),
                                one.failure().map(redaction::apply)))
                .toList();
    }

    private Job importLive(Call call, LiveImportRequest wanted) {
        String name = call.volume(wanted.name);
        var _ = NbdAddress.parse(wanted.address); // refuses an invalid one before the job
        LiveImport.Target target =
                new LiveImport.Target(
                        name,
                        Policy.given(wanted.policy),
                        settings.newKey(call.cluster(), wanted.encrypted.orElse(false)),
                        wanted.blockSize.orElse(VolumeRow.DEFAULT_BLOCK_BYTES),
                        call.labels(wanted.labels),
                        wanted.raw.orElse(false));
        return jobs.start(
                call,
                name,
                job -> {
                    new LiveImport(job.cluster(), job::warn).run(job.id(), wanted.address, target);
                    if (wanted.awaitCopy.orElse(false)) {
                        new VolumeSources(job.cluster()).awaitCopy(name, Wait.unlimited(), job);
                    }
                    return JobResult.overwritten(0, Optional.empty());
                });
    }
}
