package io.ashlar.dataplane.simulation;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Planted bugs in the model of health. */
final class HealthBugs {

    private HealthBugs() {}

    /** Servers do not report which of their mirrors lost power. */
    static final class NoSuspects implements BugInjector {
        @Override
        public ServerReport reports(ServerReport report) {
            DeviceChecks checks = report.load().deviceChecks().orElseThrow();
            return report.withLoad(
                    report.load()
                            .withDeviceChecks(
                                    new DeviceChecks(checks.checked(), checks.hung(), List.of())));
        }
    }

    /** A volume on a full device is called writable. */
    static final class FullIgnored extends OfCondition {
        @Override
        VolumeCondition change(VolumeCondition right) {
            List<VolumeFault> faults =
                    right.faults().stream()
                            .filter(fault -> fault.kind() != VolumeFault.Kind.DEVICE_FULL)
                            .toList();
            return new VolumeCondition(
                    right.volume(),
                    right.inSync(),
                    right.reachable(),
                    right.usable(),
                    faults,
                    right.tolerance(),
                    Optional.empty());
        }
    }

    /** The tolerance is taken from the in-sync set, although some members are unreachable. */
    static final class InSyncCounted extends OfCondition {
        @Override
        VolumeCondition change(VolumeCondition right) {
            return tolerating(right, _ -> right.inSync() - 1, FailureTolerance::writes);
        }
    }

    /** Writes are said to survive as many failures as reads, whatever the minimum of copies. */
    static final class MinCopiesIgnored extends OfCondition {
        @Override
        VolumeCondition change(VolumeCondition right) {
            return tolerating(right, FailureTolerance::reads, FailureTolerance::reads);
        }
    }

    private static VolumeCondition tolerating(
            VolumeCondition right,
            ToIntFunction<FailureTolerance> reads,
            ToIntFunction<FailureTolerance> writes) {
        return new VolumeCondition(
                right.volume(),
                right.inSync(),
                right.reachable(),
                right.usable(),
                right.faults(),
                right.tolerance()
                        .map(was ->
                                new FailureTolerance(
                                        reads.applyAsInt(was),
                                        writes.applyAsInt(was),
                                        was.limit(),
                                        was.critical(),
                                        was.metadataPeers())),
                Optional.empty());
    }

    abstract static class OfCondition implements BugInjector {

        abstract VolumeCondition change(VolumeCondition right);

        @Override
        public Answer told(Query query, Answer answer) {
            return answer instanceof Answer.Conditions(List<VolumeCondition> all)
                    ? new Answer.Conditions(all.stream().map(this::change).toList())
                    : answer;
        }
    }
}
