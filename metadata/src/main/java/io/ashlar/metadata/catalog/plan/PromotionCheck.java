package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Checks that an out-of-date mirror has every block of its extent, before an override promotes it.
 * The tables cannot tell, so the check uses the report of the mirror's server.
 */
record PromotionCheck(TablesView tables, LeaderView leader, VolumeRow volume, ExtentRow extent) {

    /**
     * Returns the mirror's content, or refuses the mirror. A mirror counts as complete if its
     * extent has never been served, or if its server runs an earlier version, which reports no
     * content.
     */
    MirrorContent examine(MirrorId mirror, boolean acceptZeros) {
        if (extent.history().isEmpty() || isOnEarlierVersion(mirror)) {
            return MirrorContent.COMPLETE;
        }
        MirrorContent content = reported(mirror).orElseThrow(() -> notReported(mirror));
        Optional<String> defect = content.defect(volume);
        if (defect.isEmpty()) {
            return content;
        }
        Optional<MirrorId> complete =
                extent.mirrors().stream().filter(this::isComplete).findFirst();
        String problem =
                "mirror %s on server '%s' %s".formatted(mirror, server(mirror), defect.get());
        // Repair would delete the complete mirror in favour of the empty one.
        if (complete.isPresent() && (!acceptZeros || content == MirrorContent.MISSING)) {
            throw Refusal.conflict(
                    "%s: promote mirror %s on server '%s' instead"
                            .formatted(problem, complete.get(), server(complete.get())));
        }
        if (!acceptZeros) {
            throw Refusal.conflict(
                    problem
                            + ", so blocks would read as zeros: start any server that had the data, save what is left with 'ashlar device export', or add --accept-zeros");
        }
        return content;
    }

    /** Until the server's first report, only a device without a generation shows its version. */
    private boolean isOnEarlierVersion(MirrorId mirror) {
        ServerReport report = leader.reports().get(server(mirror));
        return report == null
                ? Views.device(tables, mirror).generation().equals(DeviceGeneration.NONE)
                : report.load().check().isEmpty();
    }

    private Refusal notReported(MirrorId mirror) {
        return Refusal.unavailable(
                "server '%s' has not yet reported what mirror %s contains: try again in a moment. It reports the first %s mirrors of its unavailable extents"
                        .formatted(server(mirror), mirror, MirrorCheck.MAX_CANDIDATES));
    }

    private boolean isComplete(MirrorId mirror) {
        return reported(mirror).filter(c -> c.defect(volume).isEmpty()).isPresent();
    }

    private Optional<MirrorContent> reported(MirrorId mirror) {
        return leader.report(server(mirror))
                .load()
                .check()
                .map(check -> check.candidates().get(mirror));
    }

    private ServerId server(MirrorId mirror) {
        return Views.serverOf(tables, mirror);
    }
}
