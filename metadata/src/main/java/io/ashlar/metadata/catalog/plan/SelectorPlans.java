package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SelectorQueue;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Validates the commands for selectors, and protects the schedules that are derived from them. */
final class SelectorPlans {
    /** The maximum number of volumes that one step of a scan reads. */
    private static final int SCAN_PAGE = 2000;

    /**
     * An event takes no more volumes from the queue, and no more from the scan, once they have this
     * many assignments.
     */
    private static final int MAX_ASSIGNMENTS = 256;

    private SelectorPlans() {}

    static Plan set(TablesView tables, Command.SetSelector c) {
        if (c.labels().isEmpty()) {
            throw Refusal.invalid("a selector needs at least one label");
        }
        NamingPlans.checkLabels(c.labels());
        int keep = c.settings().keep();
        if (c.settings().backup().isEmpty() && (keep < 1 || keep >= SnapshotPlans.MAX_PER_VOLUME)) {
            throw Refusal.invalid(
                    "keep 1 to %s snapshots, not %s"
                            .formatted(SnapshotPlans.MAX_PER_VOLUME - 1, keep));
        }
        SchedulePlans.check(tables, c.settings(), List.of());
        Optional<SelectorRow> before = SelectorRule.find(tables, c.labels(), c.settings());
        if (before.filter(row -> row.settings().equals(c.settings())).isPresent()) {
            return Plan.DONE;
        }
        if (before.isEmpty()
                && tables.table(Schema.SELECTORS).rows().size() >= SelectorRow.MAX_SELECTORS) {
            throw Refusal.invalid(
                    "a cluster has at most %s selectors".formatted(SelectorRow.MAX_SELECTORS));
        }

        return new Plan.Proposed(new Event.SelectorSet(c.labels(), c.settings()));
    }

    static Plan remove(TablesView tables, Command.RemoveSelector c) {
        return tables.table(Schema.SELECTORS).get(c.id()).isEmpty()
                ? Plan.DONE
                : new Plan.Proposed(new Event.SelectorRemoved(c.id()));
    }

    static Plan apply(TablesView tables, LeaderView leader) {
        if (!SelectorQueue.hasWork(tables)) {
            return Plan.DONE;
        }
        SelectorMatcher matcher = new SelectorMatcher(tables);
        List<Event.SelectorsApplied.Change> changes = new ArrayList<>();
        int budget = MAX_ASSIGNMENTS;
        for (VolumeId id : SelectorQueue.first(tables, MAX_ASSIGNMENTS)) {
            if (budget > 0) {
                changes.add(matcher.plan(tables.volumes().require(id)));
                budget -= weight(changes.getLast());
            }
        }
        long position = scan(tables, matcher, changes);
        return new Plan.Proposed(
                new Event.SelectorsApplied(
                        SelectorQueue.revision(tables), leader.clockMillis(), changes, position));
    }

    /** Adds the changes for the scan's next volumes, and returns its position after them. */
    private static long scan(
            TablesView tables,
            SelectorMatcher matcher,
            List<Event.SelectorsApplied.Change> changes) {
        long from = SelectorQueue.scanPosition(tables);
        if (from == 0) {
            return 0;
        }
        List<Map.Entry<VolumeId, VolumeRow>> page =
                tables.volumes()
                        .page(
                                new VolumeId(from),
                                new VolumeId(tables.cluster().next().nextVolume()),
                                SCAN_PAGE);
        int budget = MAX_ASSIGNMENTS;
        for (Map.Entry<VolumeId, VolumeRow> entry : page) {
            VolumeRow volume = entry.getValue();
            if (budget <= 0) {
                return volume.id().value();
            }
            if (volume.live()
                    && !DrillVolume.isName(volume.name())
                    && SelectorQueue.version(tables, volume.id()) == 0) {
                Event.SelectorsApplied.Change change = matcher.plan(volume);
                if (hasEffect(tables, change)) {
                    changes.add(change);
                    budget -= weight(change);
                }
            }
        }
        return page.size() < SCAN_PAGE ? 0 : page.getLast().getKey().value() + 1;
    }

    private static int weight(Event.SelectorsApplied.Change change) {
        return Math.max(1, change.assignments().size());
    }

    private static boolean hasEffect(TablesView tables, Event.SelectorsApplied.Change change) {
        return !SelectorRule.assignments(tables, change.volume()).stream()
                .map(row -> new Event.SelectorsApplied.Planned(row, Optional.empty()))
                .toList()
                .equals(change.assignments());
    }

    /** Refuses to remove a derived schedule, which the leader would create again. */
    static void checkNotDerived(TablesView tables, long schedule, List<VolumeId> volumes) {
        Optional<SelectorRow> owner = SelectorRule.owner(tables, schedule, volumes);
        if (owner.isPresent()) {
            throw Refusal.conflict(
                    "volume '%s' has this schedule from selector %s: change the volume's labels, or remove the selector with '%s unschedule %s'"
                            .formatted(
                                    Views.name(tables, volumes.getFirst()),
                                    owner.get().text(),
                                    owner.get().commandGroup(),
                                    owner.get().options()));
        }
    }

    /**
     * Refuses a command that would withdraw a volume from a backup selector, unless an
     * administrator sends it.
     */
    static void checkKeepsBackups(TablesView tables, TokenRow token, Command command) {
        if (token.role() == Role.ADMIN) {
            return;
        }
        if (command instanceof Command.SetLabels c) {
            VolumeRow volume = Views.named(tables, c.volume());
            Map<String, String> next = NamingPlans.labelsAfter(volume.labels(), c);
            refuseIfAny(tables, volume, row -> !row.matches(next), "change these labels");
        } else if (command instanceof Command.ChangeSettings c) {
            checkKeepsBackups(tables, token, SettingsPlans.labelChange(c));
        } else if (command instanceof Command.SetSchedule c && c.settings().backup().isPresent()) {
            for (VolumeId id : SchedulePlans.volumes(tables, c.volumes())) {
                refuseIfAny(
                        tables,
                        tables.volumes().require(id),
                        row -> row.settings().purpose().equals(c.settings().purpose()),
                        "give it another schedule for this store");
            }
        }
    }

    private static void refuseIfAny(
            TablesView tables, VolumeRow volume, Predicate<SelectorRow> affected, String action) {
        for (SelectorRow row : tables.table(Schema.SELECTORS).rows()) {
            if (row.settings().backup().isPresent()
                    && row.matches(volume.labels())
                    && affected.test(row)) {
                throw new Refusal(
                        ErrorCode.DENIED,
                        "volume '%s' is backed up because it has the labels %s: only an administrator may %s"
                                .formatted(volume.name(), row.text(), action));
            }
        }
    }
}
