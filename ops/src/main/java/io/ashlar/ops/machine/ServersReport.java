package io.ashlar.ops.machine;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.report.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * All servers with their devices, ordered by name.
 *
 * @param problems warnings about the servers
 */
public record ServersReport(List<Server> servers, List<Warning> problems) implements Report {

    /**
     * One server.
     *
     * @param state the state of its session: {@code alive} or {@code expired}
     * @param peer the {@code host:port} that other servers connect to
     * @param nbd the {@code host:port} that clients connect to
     * @param draining whether its mirrors are moving elsewhere
     * @param mirrors the number of mirrors on its devices
     * @param version its software version, if reported
     * @param unreached the live servers that it cannot reach
     * @param maintenance its maintenance window, if it has one
     * @param nvme the {@code host:port} that NVMe hosts connect to, if it listens for them
     */
    public record Server(
            String name,
            String zone,
            String state,
            String peer,
            String nbd,
            List<Device> devices,
            boolean draining,
            long mirrors,
            Optional<String> version,
            List<Unreached> unreached,
            Optional<Maintenance> maintenance,
            Optional<String> nvme) {}

    /**
     * A maintenance window. Times are in ISO 8601 format.
     *
     * @param expired whether it ran out before an operator ended it
     */
    public record Maintenance(String since, String until, boolean expired) {
        /** Converts a row's window. */
        public static Maintenance of(MaintenanceWindow window) {
            return new Maintenance(
                    Times.utc(window.sinceMillis()),
                    Times.utc(window.untilMillis()),
                    window.expired());
        }
    }

    /**
     * A live server that another server cannot reach.
     *
     * @param seconds how long it has been unreachable
     * @param reason the error of the last attempt
     */
    public record Unreached(String server, long seconds, String reason) {}

    /**
     * A device of a server.
     *
     * @param capacity its capacity in bytes
     * @param state {@code online} or {@code failed}
     * @param mirrors the number of mirrors on it
     * @param placed the total provisioned size of its mirrors in bytes
     * @param used the used bytes, if reported
     * @param free the free bytes, if reported
     * @param deviceClass its class, if it has one
     */
    public record Device(
            String id,
            String path,
            long capacity,
            String state,
            long mirrors,
            long placed,
            Optional<Long> used,
            Optional<Long> free,
            Optional<String> deviceClass) {}

    /** Builds the report from the metadata group's answer. */
    public static ServersReport of(Answer.Servers answer) {
        return new ServersReport(
                answer.servers().stream().map(row -> server(row, answer)).toList(),
                Warning.of(answer.problems()));
    }

    private static Server server(ServerRow row, Answer.Servers all) {
        ServerReport report = all.reports().getOrDefault(row.id(), ServerReport.NONE);
        List<Device> devices =
                IntStream.range(0, all.devices().size())
                        .filter(i -> all.devices().get(i).server().equals(row.id()))
                        .mapToObj(i -> device(all.devices().get(i), all.usage().get(i), all))
                        .toList();
        return new Server(
                row.id().name(),
                row.zone(),
                row.state().name().toLowerCase(Locale.ROOT),
                row.peerAddress().toString(),
                row.nbdAddress().toString(),
                devices,
                row.draining(),
                devices.stream().mapToLong(Device::mirrors).sum(),
                Optional.of(report.version()).filter(version -> !version.isEmpty()),
                report.unreached().stream()
                        .map(u ->
                                new Unreached(u.server().name(), u.since().toSeconds(), u.reason()))
                        .toList(),
                row.maintenance().map(Maintenance::of),
                row.nvme().map(port -> port.address().toString()));
    }

    private static Device device(DeviceRow row, Usage usage, Answer.Servers all) {
        Optional<ServerReport.DeviceSpace> space = all.spaceOf(row);
        return new Device(
                row.id().toString(),
                row.path(),
                row.capacityBytes(),
                row.state().name().toLowerCase(Locale.ROOT),
                usage.mirrors(),
                usage.bytes(),
                space.map(ServerReport.DeviceSpace::usedBytes),
                space.map(ServerReport.DeviceSpace::freeBytes),
                row.deviceClass().map(DeviceClass::name));
    }

    @Override
    public String text() {
        boolean nvme = servers.stream().anyMatch(server -> server.nvme.isPresent());
        List<String> titles = new ArrayList<>(List.of("SERVER", "STATE", "ZONE", "PEER", "NBD"));
        titles.addAll(List.of("MIRRORS", "DEVICES", "VERSION"));
        if (nvme) {
            titles.add("NVME");
        }
        TextTable table = new TextTable(titles.toArray(String[]::new));
        for (Server s : servers) {
            List<String> cells = new ArrayList<>(List.of(s.name, state(s), s.zone, s.peer, s.nbd));
            cells.add(Long.toString(s.mirrors));
            cells.add(
                    s.devices.stream()
                            .map(ServersReport::described)
                            .collect(Collectors.joining(", ")));
            cells.add(s.version.orElse(""));
            if (nvme) {
                cells.add(s.nvme.orElse(""));
            }
            table.row(cells.toArray());
        }
        return table + Warning.text(problems);
    }

    private static String state(Server s) {
        return s.state
                + (s.draining ? " draining" : "")
                + (s.maintenance.filter(window -> !window.expired).isPresent()
                        ? " maintenance"
                        : "");
    }

    private static String described(Device d) {
        String used = d.used.map(bytes -> ", " + new ByteSize(bytes) + " used").orElse("");
        String free = d.free.map(bytes -> ", " + new ByteSize(bytes) + " free").orElse("");
        return d.path
                + " ("
                + new ByteSize(d.capacity)
                + " "
                + d.deviceClass.map(name -> name + " ").orElse("")
                + d.state
                + used
                + free
                + ")";
    }
}
