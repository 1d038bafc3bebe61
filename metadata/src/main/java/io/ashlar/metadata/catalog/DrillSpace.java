package io.ashlar.metadata.catalog;

import io.ashlar.common.api.Internal;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Ends the restore drills whose temporary volumes take space that clients need. It runs on the
 * leader.
 */
@Internal
public final class DrillSpace {

    private DrillSpace() {}

    /** Returns the commands that the leader must propose now. */
    public static List<Command> due(TablesView tables, Map<ServerId, ServerReport> reports) {
        Set<DeviceId> exhausted =
                reports.values().stream()
                        .flatMap(report -> report.devices().stream())
                        .filter(SpaceRule::exhausted)
                        .map(ServerReport.DeviceSpace::device)
                        .collect(Collectors.toSet());
        if (exhausted.isEmpty()) {
            return List.of();
        }
        return tables.table(Schema.DRILLS).rows().stream()
                .flatMap(row ->
                        row.volume().stream()
                                .flatMap(volume ->
                                        DrillRule.reservations(tables, volume).keySet().stream())
                                .map(mirror -> Views.device(tables, mirror))
                                .filter(device -> exhausted.contains(device.id()))
                                .limit(1)
                                .map(device -> end(row, device)))
                .toList();
    }

    private static Command end(DrillRow row, DeviceRow device) {
        return new Command.EndDrill(
                row.run().orElseThrow(),
                "it was stopped, because clients need the remaining space on device %s of server '%s'"
                        .formatted(device.path(), device.server()),
                false);
    }
}
