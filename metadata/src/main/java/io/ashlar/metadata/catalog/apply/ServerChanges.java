package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.catalog.rules.NvmeSlots;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * Applies the events that concern servers, such as registration and session expiry. They change
 * server and device rows, but never an in-sync set, because that must not change without the
 * coordinator's knowledge (hazard H3 in protocol.md).
 */
final class ServerChanges {
    private ServerChanges() {}

    static Outcome registered(Tables tables, Event.ServerRegistered e) {
        ServerRow next = e.server();
        Optional<ServerRow> known = tables.servers().get(next.id());
        OptionalLong nonce =
                known.map(k -> OptionalLong.of(k.nonce())).orElseGet(OptionalLong::empty);
        if (!nonce.equals(e.previousNonce())
                || known.filter(k -> !k.identity().equals(next.identity())).isPresent()) {
            return new Stale("server " + next.id() + " was registered meanwhile");
        }
        for (DeviceRow device : e.devices()) {
            Optional<DeviceRow> there = tables.devices().get(device.id());
            if (there.filter(d -> !d.server().equals(next.id())).isPresent()) {
                return new Stale("device " + device.id() + " was registered meanwhile");
            }
        }
        // Draining flags, maintenance mode, NVMe ports and device classes survive a restart, even
        // if they were set after this event was planned.
        boolean draining = known.filter(ServerRow::draining).isPresent();
        tables.put(
                Schema.SERVERS,
                next.id(),
                next.withDraining(draining)
                        .withMaintenance(known.flatMap(ServerRow::maintenance))
                        .withNvme(known.flatMap(ServerRow::nvme)));
        for (DeviceRow d : e.devices()) {
            tables.put(
                    Schema.DEVICES,
                    d.id(),
                    tables.devices().get(d.id()).map(d::withSettingsOf).orElse(d));
        }
        return new Applied(new Answer.Registered(tables.cluster().id().orElseThrow()));
    }

    static Outcome nvmeAdvertised(Tables tables, Event.NvmeAdvertised e) {
        ServerId id = e.process().server();
        Optional<ServerRow> row =
                tables.servers().get(id).filter(r -> r.nonce() == e.process().nonce());
        if (row.isEmpty()) {
            return new Stale("server " + id + " was registered or removed meanwhile");
        }
        Optional<NvmePort> port = Optional.empty();
        if (e.address().isPresent()) {
            OptionalInt slot = NvmeSlots.of(tables, row.get());
            if (slot.isEmpty()) {
                return new Stale("the last NVMe slot was taken meanwhile");
            }
            if (row.get().nvme().isEmpty()) {
                int next = (slot.getAsInt() + 1) % NvmePort.SLOTS;
                tables.putCluster(tables.cluster().withNextNvmeSlot(next));
            }
            port = Optional.of(new NvmePort(e.address().get(), slot.getAsInt()));
        }
        tables.put(Schema.SERVERS, id, row.get().withNvme(port));
        return Outcome.DONE;
    }

    static Outcome slow(Tables tables, Event.DeviceSlowChanged e) {
        Optional<DeviceRow> found =
                tables.devices().get(e.device()).filter(row -> row.slow() != e.slow());
        return changeDevice(tables, found, row -> row.withSlow(e.slow()));
    }

    static Outcome reported(Tables tables, Event.DeviceReported e) {
        Optional<DeviceRow> found = Views.deviceOnServer(tables, e.device(), e.server());
        return changeDevice(tables, found, row -> row.withState(e.state()));
    }

    static Outcome classSet(Tables tables, Event.DeviceClassSet e) {
        Optional<DeviceRow> found = Views.deviceOnServer(tables, e.device(), e.server());
        return changeDevice(tables, found, row -> row.assigned(e.deviceClass(), e.source()));
    }

    static Outcome draining(Tables tables, Event.DeviceDraining e) {
        return changeDevice(
                tables, tables.devices().get(e.device()), row -> row.withDraining(e.draining()));
    }

    private static Outcome changeDevice(
            Tables tables, Optional<DeviceRow> found, UnaryOperator<DeviceRow> change) {
        return Outcome.change(
                found,
                "the device was changed or removed meanwhile",
                row -> tables.put(Schema.DEVICES, row.id(), change.apply(row)));
    }

    static Outcome draining(Tables tables, Event.ServerDraining e) {
        Optional<ServerRow> row = tables.servers().get(e.server());
        if (row.isEmpty()) {
            return new Stale("server " + e.server() + " is not registered");
        }
        tables.put(Schema.SERVERS, e.server(), row.get().withDraining(e.draining()));
        return Outcome.DONE;
    }

    static Outcome maintenance(Tables tables, Event.MaintenanceChanged e) {
        Optional<ServerRow> row =
                tables.servers().get(e.server()).filter(r -> r.maintenance().equals(e.expected()));
        if (row.isEmpty()) {
            return new Stale("the maintenance window of server " + e.server() + " changed");
        }
        ServerRow next = row.get().withMaintenance(e.next());
        boolean enters = next.inMaintenance() && !row.get().inMaintenance();
        if (enters && !e.others().containsAll(MaintenanceRule.inMaintenance(tables))) {
            return new Stale("another server entered maintenance mode meanwhile");
        }
        tables.put(Schema.SERVERS, e.server(), next);
        return Outcome.DONE;
    }

    static Outcome expired(Tables tables, Event.ServerExpired e) {
        return changeState(tables, e.server(), e.nonce(), ServerState.ALIVE, ServerState.EXPIRED);
    }

    static Outcome returned(Tables tables, Event.ServerReturned e) {
        return changeState(tables, e.server(), e.nonce(), ServerState.EXPIRED, ServerState.ALIVE);
    }

    private static Outcome changeState(
            Tables tables, ServerId id, long nonce, ServerState from, ServerState to) {
        Optional<ServerRow> row =
                tables.servers().get(id).filter(r -> r.nonce() == nonce && r.state() == from);
        if (row.isEmpty()) {
            return new Stale("server " + id + " is not " + from + " with that nonce");
        }
        tables.put(Schema.SERVERS, id, row.get().withState(to));
        return Outcome.DONE;
    }
}
