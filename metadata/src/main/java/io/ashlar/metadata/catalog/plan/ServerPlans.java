package io.ashlar.metadata.catalog.plan;

import static io.ashlar.metadata.catalog.plan.Plan.Answered;
import static io.ashlar.metadata.catalog.plan.Plan.Proposed;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.Dependents;
import io.ashlar.metadata.catalog.rules.Eligibility;
import io.ashlar.metadata.catalog.rules.LastPathRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.NvmeSlots;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.VersionRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Validates the commands for servers, their sessions and their devices, and turns them into log
 * events.
 */
final class ServerPlans {
    private static final int MAX_DEVICES = 256;
    private static final int MAX_ZONE = 63;

    private ServerPlans() {}

    static Plan register(TablesView tables, LeaderView leader, Command.RegisterServer c) {
        ClusterId cluster =
                tables.cluster()
                        .id()
                        .orElseThrow(() ->
                                Refusal.unavailable(
                                        "the cluster is not formed yet; register again"));
        VersionRule.checkServer(tables, c.server(), c.level());
        Optional<ServerRow> known = tables.servers().get(c.server());
        if (known.isPresent() && !known.get().identity().equals(c.identity())) {
            throw Refusal.alreadyExists(
                    "server name '%s' belongs to another server (identity %s at %s, this one is %s): give this server another name, or its old directory"
                            .formatted(
                                    c.server(),
                                    known.get().identity(),
                                    known.get().peerAddress(),
                                    c.identity()));
        }
        RegistrationRule.checkAddress(tables, leader, c);
        checkOffer(tables, c);
        RegistrationRule.checkNotDuplicate(tables, c);
        ServerRow row =
                new ServerRow(
                        c.server(),
                        c.identity(),
                        c.zone(),
                        c.peerAddress(),
                        c.nbdAddress(),
                        ServerState.ALIVE,
                        c.nonce(),
                        known.filter(ServerRow::draining).isPresent(),
                        known.flatMap(ServerRow::maintenance),
                        known.flatMap(ServerRow::nvme));
        List<DeviceRow> devices = devices(tables, c);
        if (known.equals(Optional.of(row)) && devicesUnchanged(tables, devices)) {
            return new Answered(new Answer.Registered(cluster));
        }
        OptionalLong previous =
                known.map(k -> OptionalLong.of(k.nonce())).orElseGet(OptionalLong::empty);
        return new Proposed(new Event.ServerRegistered(previous, row, devices));
    }

    private static void checkOffer(TablesView tables, Command.RegisterServer c) {
        if (c.devices().size() > MAX_DEVICES || c.zone().length() > MAX_ZONE) {
            throw Refusal.invalid(
                    "server '%s' may have at most %s devices and a zone of at most %s characters"
                            .formatted(c.server(), MAX_DEVICES, MAX_ZONE));
        }
        Set<DeviceId> seen = new HashSet<>();
        for (Command.OfferedDevice offered : c.devices()) {
            String what = "device " + offered.id() + " (" + offered.path() + ")";
            if (!seen.add(offered.id())) {
                throw Refusal.invalid(what + " is offered twice");
            }
            if (offered.capacityBytes() <= 0) {
                throw Refusal.invalid(what + " has no capacity: " + offered.capacityBytes());
            }
            Optional<DeviceRow> known = tables.devices().get(offered.id());
            if (known.isPresent() && !known.get().server().equals(c.server())) {
                throw Refusal.alreadyExists(
                        "%s belongs to server '%s', not to '%s': bring it back there"
                                .formatted(what, known.get().server(), c.server()));
            }
        }
    }

    /** Marks the offered devices as online, and the server's other known devices as failed. */
    private static List<DeviceRow> devices(TablesView tables, Command.RegisterServer c) {
        Set<DeviceId> offered = new HashSet<>();
        List<DeviceRow> rows = new ArrayList<>();
        for (Command.OfferedDevice d : c.devices()) {
            offered.add(d.id());
            DeviceGeneration generation =
                    d.generation().equals(DeviceGeneration.NONE)
                            ? tables.devices()
                                    .get(d.id())
                                    .map(DeviceRow::generation)
                                    .orElse(DeviceGeneration.NONE)
                            : d.generation();
            DeviceRow row =
                    new DeviceRow(
                            d.id(),
                            c.server(),
                            d.path(),
                            d.capacityBytes(),
                            DeviceState.ONLINE,
                            generation);
            rows.add(tables.devices().get(d.id()).map(row::withSettingsOf).orElse(row));
        }
        for (DeviceRow known : tables.devices().rows()) {
            if (known.server().equals(c.server()) && !offered.contains(known.id())) {
                rows.add(known.withState(DeviceState.FAILED));
            }
        }
        return rows;
    }

    private static boolean devicesUnchanged(TablesView tables, List<DeviceRow> rows) {
        return rows.stream().allMatch(r -> tables.devices().get(r.id()).equals(Optional.of(r)));
    }

    static Plan advertiseNvme(TablesView tables, Command.AdvertiseNvme c) {
        ServerRow row = process(tables, c.process().server(), c.process().nonce());
        if (row.nvme().map(NvmePort::address).equals(c.address())) {
            return Plan.DONE;
        }
        if (c.address().filter(at -> at.isWildcard() || at.port() == 0).isPresent()) {
            throw Refusal.invalid(
                    "hosts cannot reach server '%s' at %s: set their address with --advertise-nvme HOST:PORT"
                            .formatted(row.id(), c.address().get()));
        }
        if (NvmeSlots.of(tables, row).isEmpty()) {
            throw Refusal.invalid(
                    "%s servers listen for NVMe, which is the maximum: start server '%s' without --nvme"
                            .formatted(NvmePort.SLOTS, row.id()));
        }
        return new Proposed(new Event.NvmeAdvertised(c.process(), c.address()));
    }

    /** Returns the row of a device, which must belong to this server. */
    static DeviceRow device(TablesView tables, ServerId server, DeviceId device) {
        return Views.deviceOnServer(tables, device, server)
                .orElseThrow(() ->
                        Refusal.notFound("server '%s' has no device %s".formatted(server, device)));
    }

    static Plan slow(TablesView tables, Command.SetDeviceSlow c) {
        DeviceRow row =
                tables.devices()
                        .get(c.device())
                        .orElseThrow(() -> Refusal.notFound("no device " + c.device()));
        return row.slow() == c.slow()
                ? Plan.DONE
                : new Proposed(new Event.DeviceSlowChanged(c.device(), c.slow(), c.evidence()));
    }

    static Plan report(TablesView tables, Command.ReportDevice c) {
        DeviceRow row = device(tables, c.server(), c.device());
        DeviceState state = c.failed() ? DeviceState.FAILED : DeviceState.ONLINE;
        return row.state() == state
                ? Plan.DONE
                : new Proposed(new Event.DeviceReported(c.server(), c.device(), state));
    }

    static Plan drain(TablesView tables, LeaderView leader, Command.DrainServer c) {
        ServerRow row = Views.server(tables, c.server());
        if (c.draining() && !row.draining() && !c.force()) {
            new LastPathRule(tables, leader, row).check("be drained");
        }
        return row.draining() == c.draining()
                ? Plan.DONE
                : new Proposed(new Event.ServerDraining(c.server(), c.draining()));
    }

    static Plan expire(TablesView tables, Command.ExpireServer c) {
        ServerRow row = process(tables, c.server(), c.nonce());
        return row.state() == ServerState.EXPIRED
                ? Plan.DONE
                : new Proposed(new Event.ServerExpired(c.server(), c.nonce()));
    }

    static Plan markReturned(TablesView tables, Command.ReturnServer c) {
        ServerRow row = process(tables, c.server(), c.nonce());
        return row.alive()
                ? Plan.DONE
                : new Proposed(new Event.ServerReturned(c.server(), c.nonce()));
    }

    /** Returns a server's row, after checking that this nonce is that of its registered process. */
    static ServerRow process(TablesView tables, ServerId server, long nonce) {
        ServerRow row =
                tables.servers()
                        .get(server)
                        .orElseThrow(() ->
                                Refusal.notFound("no server '" + server + "'; register it first"));
        if (row.nonce() != nonce) {
            throw Refusal.conflict(
                    "another process of server '" + server + "' has registered since");
        }
        return row;
    }

    static Plan setClass(TablesView tables, LeaderView leader, Command.SetDeviceClass c) {
        DeviceRow row = device(tables, c.server(), c.device());
        DeviceRow next = row.assigned(c.deviceClass(), c.source());
        if (next.equals(row)) {
            return Plan.DONE;
        }
        // A server cannot act on a refusal, so its configuration always applies.
        if (c.source() == DeviceClass.Source.OPERATOR) {
            checkMirrorsCanLeave(tables, Placement.over(tables, leader).exclude(row.id()), next);
        }
        return new Proposed(
                new Event.DeviceClassSet(c.server(), c.device(), c.deviceClass(), c.source()));
    }

    /** Refuses the new class if a mirror that needs the current one has nowhere to go. */
    private static void checkMirrorsCanLeave(TablesView tables, Placement others, DeviceRow next) {
        Map<VolumeId, VolumeRow> volumes = new HashMap<>();
        for (var placed : Views.firstMirrors(tables, next.id(), Integer.MAX_VALUE)) {
            VolumeRow volume =
                    volumes.computeIfAbsent(
                            placed.getValue().volume(), id -> tables.volumes().require(id));
            VolumePolicy policy = volume.policy();
            if (policy.allowsClassOf(next)) {
                continue;
            }
            ExtentRow extent = tables.extents().require(placed.getValue().extent());
            List<MirrorId> staying =
                    new ArrayList<>(Eligibility.compliant(tables, policy, extent.mirrors()));
            if (staying.remove(placed.getKey().mirror())
                    && staying.size() < policy.mirrors()
                    && others.placeBeside(
                                    policy, staying, volume.extentSize(extent.index()), _ -> true)
                            .isEmpty()) {
                throw new Refusal(
                        ErrorCode.UNPLACEABLE,
                        "device %s of server '%s' holds a mirror of volume '%s', which needs class '%s', and no other device of that class can take it: %s"
                                .formatted(
                                        next.path(),
                                        next.server(),
                                        Views.reference(tables, volume),
                                        policy.deviceClass().orElseThrow(),
                                        Dependents.classRemedy(tables, volume)));
            }
        }
    }
}
