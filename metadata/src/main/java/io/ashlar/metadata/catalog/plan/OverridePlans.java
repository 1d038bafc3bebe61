package io.ashlar.metadata.catalog.plan;

import static io.ashlar.metadata.catalog.plan.Plan.Proposed;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.OverrideInSync.Loss;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MirrorStates;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Validates an operator's override, and turns it into a log event. An override replaces an extent's
 * in-sync set after its members are lost, and may lose writes (guarantee P6 in protocol.md). It is
 * refused while a reachable in-sync mirror can serve the volume without data loss, and if the
 * chosen mirror lacks blocks, unless the operator accepts that too.
 */
final class OverridePlans {
    private static final int MAX_OPERATOR = 64;
    private static final int MAX_REASON = 256;

    private OverridePlans() {}

    static Plan override(TablesView tables, LeaderView leader, Command.OverrideInSync c) {
        if (c.accepted() == Loss.UNFLUSHED_WRITES) {
            checkLosesNoFlushedWrite(tables, leader, c);
        }
        checkText("operator", c.operator(), MAX_OPERATOR);
        checkText("reason", c.reason(), MAX_REASON);
        ExtentRow row =
                tables.extents()
                        .get(c.extent())
                        .orElseThrow(() -> Refusal.notFound("no extent with id " + c.extent()));
        if (row.overrides().stream().anyMatch(made -> repeats(c, made))) {
            return Plan.DONE;
        }
        if (row.setVersion() != c.setVersion()) {
            throw Refusal.conflict(
                    "the in-sync set of extent %s has changed to %s meanwhile: check the volume again"
                            .formatted(row.id(), row.inSync()));
        }
        List<MirrorId> kept = kept(tables, row, c.mirror());
        List<MirrorId> abandoned = new ArrayList<>(row.inSync());
        abandoned.removeAll(kept);
        VolumeRow volume = tables.volumes().require(row.volume());
        if (!row.current().contains(c.mirror())) {
            PromotionCheck check = new PromotionCheck(tables, leader, volume, row);
            if (check.examine(c.mirror(), c.accepted() == Loss.MISSING_BLOCKS)
                    == MirrorContent.MISSING) {
                abandoned.add(c.mirror()); // both kept and abandoned: it is recreated
            }
        }
        Lease lease = volume.lease();
        return new Proposed(
                new Event.Overridden(
                        row.volume(),
                        row.id(),
                        lease,
                        new OverrideRecord(
                                lease.epoch() + 1,
                                c.setVersion(),
                                kept,
                                abandoned,
                                c.operator(),
                                c.reason(),
                                c.atMillis()),
                        FlattenRule.endsWithMinimumCopies(tables, volume)));
    }

    private static void checkLosesNoFlushedWrite(
            TablesView tables, LeaderView leader, Command.OverrideInSync c) {
        Optional<ExtentRow> row =
                tables.extents()
                        .get(c.extent())
                        .filter(found -> found.setVersion() == c.setVersion());
        if (row.isPresent()) {
            MirrorStates states = new MirrorStates(tables, leader);
            boolean checked =
                    Availability.online(tables, row.get()).stream()
                            .allMatch(
                                    mirror -> states.isChecked(tables.locations().require(mirror)));
            if (!checked || !row.get().current().contains(c.mirror())) {
                throw Refusal.conflict(
                        "resuming extent %s could lose flushed writes: a mirror was rolled back, or its server has just restarted"
                                .formatted(c.extent()));
            }
        }
    }

    private static boolean repeats(Command.OverrideInSync c, OverrideRecord made) {
        return made.setVersion() == c.setVersion()
                && made.kept().contains(c.mirror())
                && made.operator().equals(c.operator())
                && made.reason().equals(c.reason())
                && made.atMillis() == c.atMillis();
    }

    private static void checkText(String what, String text, int most) {
        if (text.isBlank()
                || text.length() > most
                || text.chars().anyMatch(Character::isISOControl)) {
            throw Refusal.invalid(
                    "the %s must be 1 to %s characters on one line".formatted(what, most));
        }
    }

    /**
     * Returns the new in-sync set. If the chosen mirror is out of sync or rolled back, it becomes
     * the only member. If it is in sync, all reachable members stay. The second case arises after a
     * power loss, when the takeover waits for an in-sync mirror that is permanently lost.
     */
    private static List<MirrorId> kept(TablesView tables, ExtentRow row, MirrorId chosen) {
        if (!row.mirrors().contains(chosen)) {
            throw Refusal.notFound(
                    "mirror %s does not belong to extent %s, whose mirrors are %s"
                            .formatted(chosen, row.id(), row.mirrors()));
        }
        if (row.inSync().equals(List.of(chosen)) && row.rolledBack().isEmpty()) {
            throw Refusal.conflict(
                    "mirror %s is already the only one in sync: bring its server back"
                            .formatted(chosen));
        }
        if (!Availability.isOnline(tables, chosen)) {
            throw Refusal.unavailable(
                    "mirror %s is not reachable: server '%s' is not alive or its device failed; start it first"
                            .formatted(chosen, Views.serverOf(tables, chosen)));
        }
        List<MirrorId> online = Availability.online(tables, row);
        boolean member = row.current().contains(chosen);
        boolean allOnline = online.size() == row.inSync().size();
        if (allOnline || (!member && !online.isEmpty())) {
            throw Refusal.conflict(
                    "extent %s needs no override: mirror %s is in sync, server '%s' is alive and its device is online%s"
                            .formatted(
                                    row.id(),
                                    online.getFirst(),
                                    Views.serverOf(tables, online.getFirst()),
                                    allOnline
                                            ? ""
                                            : "; if the volume still waits for a lost mirror, choose mirror "
                                                    + online.getFirst()));
        }
        return member ? online : List.of(chosen);
    }
}
