package io.ashlar.ops.volume;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A volume's health, as the command line, the API and the console show it. */
public record ConditionReport(
        @JsonPropertyDescription(
                        "`yes`, `no` or `unknown`: whether a client can attach it and read all of it.")
                String readable,
        @JsonPropertyDescription(
                        "`yes`, `no` or `unknown`: whether a client can write anywhere in it.")
                String writable,
        @JsonPropertyDescription("The number of usable mirrors of its worst extent.")
                Optional<Integer> usableMirrors,
        @JsonPropertyDescription(
                        "How many servers may fail while it stays readable. Absent if it is unavailable, or this is unknown.")
                Optional<Integer> toleratedFailures,
        @JsonPropertyDescription(
                        "How many servers may fail while it stays writable. Absent unless it is writable.")
                Optional<Integer> toleratedFailuresForWrites,
        @JsonPropertyDescription(
                        "`mirrors`, `parent`, `key`, `metadata` or `several`: what limits `toleratedFailures`.")
                Optional<String> limitedBy,
        @JsonPropertyDescription("How many metadata peers may fail.")
                Optional<Integer> toleratedPeerFailures,
        @JsonPropertyDescription(
                        "Why it is not readable or writable, such as `power-loss`; the most severe first.")
                List<String> causes,
        @JsonPropertyDescription(
                        "The instant restore or live import on which it still depends, with its progress.")
                Optional<String> source,
        @JsonPropertyDescription("How much of that source it has copied.")
                Optional<Integer> copiedPercent) {

    /** The report for a volume that was deleted after it was listed. */
    private static final ConditionReport UNKNOWN =
            new ConditionReport(
                    "unknown",
                    "unknown",
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty());

    /** Builds the report of a condition, if the metadata leader has provided one. */
    public static ConditionReport of(Optional<VolumeCondition> condition) {
        return condition.map(ConditionReport::of).orElse(UNKNOWN);
    }

    private static ConditionReport of(VolumeCondition condition) {
        Optional<FailureTolerance> tolerance = condition.tolerance();
        return new ConditionReport(
                word(condition.readable()),
                word(condition.writable()),
                Optional.of(condition.usable()),
                tolerance.map(FailureTolerance::reads),
                tolerance
                        .filter(_ -> condition.writable() == Verdict.YES)
                        .map(FailureTolerance::writes),
                tolerance.map(known -> word(known.limit())),
                tolerance.map(FailureTolerance::metadataPeers),
                condition.faults().stream()
                        .map(VolumeFault::kind)
                        .filter(kind -> kind.reads().and(kind.writes()) != Verdict.YES)
                        .map(ConditionReport::word)
                        .distinct()
                        .toList(),
                condition
                        .fault(VolumeFault.Kind.SOURCE)
                        .or(() -> condition.fault(VolumeFault.Kind.NO_SOURCE))
                        .map(VolumeFault::subject),
                condition.copiedPercent());
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
