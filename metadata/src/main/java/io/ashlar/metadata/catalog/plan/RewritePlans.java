package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Validates the commands of rewrites, and turns them into log events. */
final class RewritePlans {
    /** The maximum number of rewrites that have not ended. It bounds the answer that lists them. */
    private static final int MAX_REWRITES = 1000;

    private static final int MAX_TEXT = 4096;

    private RewritePlans() {}

    static Plan start(TablesView tables, LeaderView leader, Command.StartRewrite c) {
        RewriteRow wanted = c.row();
        VolumeRow volume = VolumePlans.existing(tables, wanted.volume());
        long now = leader.clockMillis();
        Optional<RewriteRow> before = tables.rewrites().get(volume.id());
        if (before.filter(row -> row.attempt().equals(wanted.attempt())).isPresent()) {
            return new Answered(new Answer.Rewrites(List.of(before.orElseThrow()), false, now));
        }
        if (before.isEmpty()) {
            checkFirst(tables, volume, wanted);
        } else if (!c.force()) {
            checkInterrupted(volume, before.get(), now);
        }
        if (volume.publications().changes() != c.publicationChanges()
                || before.filter(row -> !row.admits(wanted)).isPresent()) {
            throw Refusal.conflict(
                    "volume '%s' was published or rewritten meanwhile: try again"
                            .formatted(volume.name()));
        }
        checkSource(tables, volume, wanted);
        return new Proposed(
                new Event.RewriteStarted(
                        wanted.updated(RewriteProgress.preparing(wanted.progress().undo()), now),
                        c.publicationChanges()));
    }

    private static void checkFirst(TablesView tables, VolumeRow volume, RewriteRow wanted) {
        Refusal.throwIfPresent(ErrorCode.IN_USE, ReplicationRule.fenced(tables, volume.id()));
        Refusal.throwIfPresent(ErrorCode.IN_USE, volume.publications().obstacle(volume.name()));
        VolumePlans.checkName("snapshot", wanted.previous());
        if (Views.namedSnapshot(tables, volume.id(), wanted.previous()).isPresent()) {
            throw Refusal.conflict(
                    "snapshot '%s@%s' was created meanwhile: try again"
                            .formatted(volume.name(), wanted.previous()));
        }
        if (tables.rewrites().rows().size() >= MAX_REWRITES) {
            throw Refusal.conflict(
                    "%s rewrites have not ended, which is the maximum: see 'ashlar rewrite list'"
                            .formatted(MAX_REWRITES));
        }
    }

    private static void checkInterrupted(VolumeRow volume, RewriteRow row, long now) {
        if (row.imported()) {
            throw Refusal.conflict(
                    "the %s of volume '%s' is from imported tables, and may have ended since their export: if so, run 'ashlar rewrite abandon %s --accept-mixed-content --force', and otherwise add --force"
                            .formatted(row.source().kind().word(), volume.name(), volume.name()));
        }
        if (row.running(now)) {
            throw new Refusal(
                    ErrorCode.HELD,
                    "volume '%s' is being rewritten (%s) by %s: wait until that ends, or stop it with 'ashlar rewrite undo %s --force'"
                            .formatted(
                                    volume.name(),
                                    row.source().description(),
                                    row.owner(),
                                    volume.name()));
        }
    }

    private static void checkSource(TablesView tables, VolumeRow volume, RewriteRow wanted) {
        RewriteSource source = wanted.source();
        if (Stream.of(
                        source.name(),
                        source.version(),
                        source.store(),
                        source.keyFile(),
                        wanted.owner())
                .anyMatch(text -> text.length() > MAX_TEXT)) {
            throw Refusal.invalid(
                    "the names and paths of a rewrite have at most %s characters"
                            .formatted(MAX_TEXT));
        }
        if (source.kind() == RewriteSource.Kind.REVERT) {
            SnapshotPlans.snapshot(tables, volume, source.name());
        }
        if (!RewriteRule.hasSource(tables, wanted)) {
            throw Refusal.notFound(
                    "snapshot '%s@%s' was deleted meanwhile"
                            .formatted(volume.name(), source.name()));
        }
    }

    static Plan update(TablesView tables, LeaderView leader, Command.UpdateRewrite c) {
        RewriteRow row = current(tables, c.volume(), c.attempt());
        RewriteProgress next = c.progress();
        if (next.version() <= row.progress().version()) {
            return Plan.DONE; // repeated, or overtaken by a later report
        }
        VolumeRow volume = VolumePlans.existing(tables, c.volume());
        int extents = volume.extents().size();
        if ((row.progress().mixed() && !next.mixed())
                || next.reserved().size() > extents
                || c.required().size() > extents
                || next.checkpoint()
                        .filter(saved ->
                                saved.extents() < 0 || saved.extents() > next.written().size())
                        .isPresent()
                || next.failure().length() > MAX_TEXT) {
            throw Refusal.invalid(
                    "this is not a valid state of the rewrite of volume '%s'"
                            .formatted(volume.name()));
        }
        Refusal.throwIfPresent(RewriteRule.notReady(tables, row, next));
        if (!c.required().isEmpty()) {
            leader.requireReports(tables);
            Optional<String> shortage = SpaceRule.shortage(tables, leader, volume, c.required());
            if (shortage.isPresent()) {
                throw new Refusal(
                        ErrorCode.NO_SPACE,
                        "there is no room for the %s of volume '%s': %s"
                                .formatted(
                                        row.source().kind().word(), volume.name(), shortage.get()));
            }
        }
        return new Proposed(
                new Event.RewriteUpdated(c.volume(), c.attempt(), next, leader.clockMillis()));
    }

    static Plan end(TablesView tables, Command.EndRewrite c) {
        if (tables.requests().get(c.attempt()).isPresent()) {
            return Plan.DONE; // repeated
        }
        RewriteRow row = current(tables, c.volume(), c.attempt());
        if (c.end() == RewriteRow.End.FINISHED
                && row.progress().phase() != RewriteProgress.Phase.WRITING) {
            throw Refusal.invalid("a rewrite that is not writing cannot finish");
        }
        return new Proposed(new Event.RewriteEnded(c.volume(), c.attempt(), c.end()));
    }

    private static RewriteRow current(TablesView tables, VolumeId volume, UUID attempt) {
        return RewriteRule.current(tables, volume, attempt)
                .orElseThrow(() ->
                        new Refusal(
                                ErrorCode.FENCED,
                                "another command has taken this rewrite over, or has deleted its volume"));
    }

    /**
     * Keeps users from publishing a volume to the node of rewrites, or from learning that node's
     * export name.
     */
    static void checkPublication(TablesView tables, Command.PublishVolume c) {
        Refusal.throwIfPresent(
                ErrorCode.IN_USE,
                tables.names()
                        .get(c.volume())
                        .flatMap(volume ->
                                RewriteRule.busy(tables, volume)
                                        .or(() -> ReplicationRule.fenced(tables, volume))));
        if (Set.of(RewriteRow.NODE, ReplicationRow.NODE, DeletedVolume.NODE).contains(c.node())) {
            throw Refusal.invalid("the node name '%s' is reserved".formatted(c.node()));
        }
    }
}
