package io.ashlar.ops.api.job;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.id.SnapshotName;
import java.util.List;
import java.util.Optional;

/** What a job has done. Which fields it has depends on the job's kind. */
public record JobResult(
        @JsonPropertyDescription("The bytes that it copied or freed.") Optional<Long> bytes,
        @JsonPropertyDescription("The name of the backup that it made.") Optional<String> backup,
        @JsonPropertyDescription(
                        "The snapshot that keeps the volume's previous content. Delete it when you no longer need it.")
                Optional<String> keptSnapshot,
        List<String> warnings) {

    public static final JobResult NONE =
            new JobResult(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

    /**
     * Of a job that has rewritten its volume, and whose process has ended before it could report.
     */
    static final JobResult UNREPORTED =
            ofBytes(0)
                    .withWarnings(
                            List.of(
                                    "its API instance has ended before the clean-up: a hold on the backup, or the snapshot of the previous content, may remain"));

    public static JobResult ofBytes(long bytes) {
        return new JobResult(Optional.of(bytes), Optional.empty(), Optional.empty(), List.of());
    }

    public static JobResult backedUp(String backup, long bytes) {
        return new JobResult(Optional.of(bytes), Optional.of(backup), Optional.empty(), List.of());
    }

    /** {@code kept} has the form {@code VOLUME@SNAPSHOT}. */
    public static JobResult overwritten(long bytes, Optional<String> kept) {
        return new JobResult(
                Optional.of(bytes),
                Optional.empty(),
                kept.flatMap(SnapshotName::of).map(SnapshotName::snapshot),
                List.of());
    }

    JobResult withWarnings(List<String> all) {
        return new JobResult(bytes, backup, keptSnapshot, all);
    }
}
