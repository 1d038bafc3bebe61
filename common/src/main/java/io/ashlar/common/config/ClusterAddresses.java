package io.ashlar.common.config;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The current addresses of a cluster's services, which the agent keeps in the TLS directory.
 *
 * @param metadata the metadata peers; empty on a host
 */
public record ClusterAddresses(
        List<HostPort> metadata, List<HostPort> nbd, List<HostPort> nvme, List<HostPort> api) {

    /** The name of the file in the TLS directory. */
    public static final String FILE = "addresses";

    /** Reads the file of a TLS directory, or throws {@code INVALID}. Without it, all are empty. */
    public static ClusterAddresses in(Path directory) {
        return AgentFile.read(directory.resolve(FILE), ClusterAddresses::parse)
                .orElseGet(() -> parse(List.of()));
    }

    /** The inverse of {@link #text}. */
    public static ClusterAddresses parse(List<String> lines) {
        AgentFile file = new AgentFile(lines);
        return new ClusterAddresses(
                list(file, "metadata"), list(file, "nbd"), list(file, "nvme"), list(file, "api"));
    }

    private static List<HostPort> list(AgentFile file, String name) {
        return file.all(name)
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(String::strip)
                .map(HostPort::parse)
                .toList();
    }

    /** Returns the content of the file. */
    public String text() {
        return AgentFile.HEADING
                + line("metadata", metadata)
                + line("nbd", nbd)
                + line("nvme", nvme)
                + line("api", api);
    }

    private static String line(String name, List<HostPort> addresses) {
        return addresses.isEmpty()
                ? ""
                : AgentFile.line(
                        name,
                        addresses.stream()
                                .map(HostPort::toString)
                                .collect(Collectors.joining(",")));
    }

    /** Returns the part that a machine is told. */
    public ClusterAddresses visibleTo(Machine machine) {
        return machine.isMember() ? this : new ClusterAddresses(List.of(), nbd, nvme, api);
    }
}
