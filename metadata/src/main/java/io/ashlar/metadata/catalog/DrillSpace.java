package io.ashlar.metadata.catalog;

import io.ashlar.common.api.Internal;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.query.SpaceWaits;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Ends the restore drills whose temporary volumes take space that clients or repairs need. It runs
 * on the leader.
 */
@Internal
public final class DrillSpace {

    private DrillSpace() {}

    /** Returns the commands that the leader must propose now. */
    public static List<Command> due(TablesView tables, Observed observed) {
        List<DrillRow> drills =
                DrillRule.running(tables).stream().filter(row -> row.volume().isPresent()).toList();
        if (drills.isEmpty()) {
            return List.of();
        }
        Set<DeviceId> exhausted =
                observed.reports().values().stream()
                        .flatMap(report -> report.devices().stream())
                        .filter(SpaceRule::exhausted)
                        .map(ServerReport.DeviceSpace::device)
                        .collect(Collectors.toSet());
        Optional<String> repair =
                Optional.of("the repair of a volume waits for space")
                        .filter(_ -> SpaceWaits.repairWaits(tables, observed.view()));
        List<Command> due = new ArrayList<>();
        for (DrillRow row : drills) {
            DrillRule.reservations(tables, row.volume().orElseThrow()).keySet().stream()
                    .map(mirror -> Views.device(tables, mirror))
                    .filter(device -> exhausted.contains(device.id()))
                    .findFirst()
                    .map(device ->
                            "clients need the remaining space on device %s of server '%s'"
                                    .formatted(device.path(), device.server()))
                    .or(() -> repair)
                    .ifPresent(why ->
                            due.add(
                                    new Command.EndDrill(
                                            row.run().orElseThrow(),
                                            "it was stopped, because " + why,
                                            false)));
        }
        return due;
    }
}
