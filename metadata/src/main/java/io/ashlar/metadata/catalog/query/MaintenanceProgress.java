package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.rules.LastPathRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Reports how far a server is on its way into or out of maintenance mode. */
public final class MaintenanceProgress {
    private MaintenanceProgress() {}

    public static Answer answer(TablesView tables, LeaderView leader, ServerId server) {
        ServerRow row = Views.server(tables, server);
        MaintenanceRule rule = new MaintenanceRule(tables, leader, server);
        Set<String> resyncing = new TreeSet<>();
        Set<String> failed = new TreeSet<>();
        for (DeviceRow device : Views.devicesOf(tables, server).toList()) {
            Views.scanMirrors(
                    tables,
                    device.id(),
                    (key, at) -> {
                        ExtentRow extent = tables.extents().require(at.extent());
                        if (extent.retiring().contains(key.mirror())) {
                            return;
                        }
                        if (device.state() == DeviceState.FAILED) {
                            failed.add(Views.name(tables, at.volume()));
                        } else if (!extent.current().contains(key.mirror())
                                && !rule.isKeptOutForSlowness(extent, key.mirror())) {
                            resyncing.add(Views.name(tables, at.volume()));
                        }
                    });
        }
        return new Answer.MaintenanceStatus(
                row,
                row.maintenance()
                        .filter(window -> !window.expired())
                        .filter(window -> window.check() != MaintenanceWindow.Check.NONE)
                        .flatMap(window ->
                                rule.risk(window.check())
                                        .or(() -> new LastPathRule(tables, leader, row).risk()))
                        .orElse(""),
                rule.leases().stream()
                        .filter(rule::canHandOver)
                        .map(VolumeRow::name)
                        .sorted()
                        .toList(),
                List.copyOf(resyncing),
                List.copyOf(failed));
    }
}
