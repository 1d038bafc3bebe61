package io.ashlar.ops.health;

import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.report.Count;

/** Says in sentences what a volume can do now, and which failures it would survive. */
final class Outlook {

    private Outlook() {}

    /** Empty for a volume that cannot be served, because its findings say so. */
    static String of(VolumeCondition condition, VolumePolicy policy) {
        if (condition.usable() == 0 || condition.outage().isPresent()) {
            return "";
        }
        String failures =
                condition
                        .tolerance()
                        .map(tolerance -> reads(tolerance) + writes(tolerance, condition, policy))
                        .orElse("It is not known which failures the volume tolerates.");
        return access(condition) + failures;
    }

    private static String access(VolumeCondition condition) {
        if (condition.readable() == Verdict.UNKNOWN) {
            return "It is not known whether the volume can be read. ";
        }
        if (condition.readable() == Verdict.NO) {
            return "";
        }
        return switch (condition.writable()) {
            case YES -> "";
            case UNKNOWN -> "It is not known whether the volume can be written. ";
            case NO -> "The volume can be read, but not written. ";
        };
    }

    private static String reads(FailureTolerance tolerance) {
        if (tolerance.reads() == 0) {
            return "If %s failed now, the volume would stop: %s."
                    .formatted(
                            Count.alternatives(tolerance.critical()),
                            switch (tolerance.limit()) {
                                case MIRRORS -> "no other server has all acknowledged writes";
                                case PARENT -> "no other server has its parent snapshot";
                                case KEY -> "no other server has its master key";
                                case SEVERAL ->
                                        "it needs each of them, for a mirror, a parent, a key or the metadata quorum";
                                case METADATA ->
                                        "the metadata group would lose its quorum with that machine";
                            });
        }
        return "The volume tolerates the failure of %s%s."
                .formatted(
                        Count.of(tolerance.reads(), "more server"),
                        switch (tolerance.limit()) {
                            case MIRRORS, SEVERAL -> "";
                            case PARENT -> "; the limit is the mirrors of its parent snapshot";
                            case KEY -> "; the limit is the servers that have its master key";
                            case METADATA ->
                                    "; the limit is the metadata peers on the servers' machines";
                        });
    }

    private static String writes(
            FailureTolerance tolerance, VolumeCondition condition, VolumePolicy policy) {
        return tolerance.writes() < tolerance.reads() && condition.usable() >= policy.minCopies()
                ? " Writes would wait after the failure of "
                        + Count.of(tolerance.writes() + 1, "server")
                        + "."
                : "";
    }
}
