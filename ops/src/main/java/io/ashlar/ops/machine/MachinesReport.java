package io.ashlar.ops.machine;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.metadata.api.Answer;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.Optional;

/** The machines of the built-in authority, sorted by name. */
public record MachinesReport(long certificateLifetimeSeconds, List<Entry> machines)
        implements Report {

    /**
     * One machine.
     *
     * @param key the SHA-256 of its public key
     */
    public record Entry(
            String name, String role, Optional<String> address, List<String> volumes, String key) {}

    /** The report of a cluster that does not use the built-in authority. */
    public static final MachinesReport NONE = new MachinesReport(0, List.of());

    public static MachinesReport of(MachineList list) {
        return new MachinesReport(
                list.lifetimeMillis() / 1000,
                list.machines().stream()
                        .map(one ->
                                new Entry(
                                        one.name(),
                                        one.role().toString(),
                                        one.agent().map(HostPort::toString),
                                        one.isMember() ? List.of("*") : one.volumes(),
                                        one.key()))
                        .toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("NAME", "ROLE", "ADDRESS", "VOLUMES");
        machines.forEach(one ->
                table.row(
                        one.name,
                        one.role,
                        one.address.orElse("-"),
                        String.join(",", one.volumes)));
        return machines.isEmpty() ? Answer.Machines.NO_LIST : table.toString();
    }
}
