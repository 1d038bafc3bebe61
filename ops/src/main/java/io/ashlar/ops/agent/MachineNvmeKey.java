package io.ashlar.ops.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.host.NvmeHostKeys;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Keeps the key file that the service ashlar-nvme reads on a joined machine. Members serve it to
 * hosts.
 */
public final class MachineNvmeKey {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final String PATH = "/nvme-key";
    private static final String FILE = TlsDirectory.NVME_KEY;

    /** The field that identifies the caller's file. If that is current, the reply is empty. */
    private static final String DIGEST = "digest";

    private MachineNvmeKey() {}

    public static void addTo(Agent agent) {
        Agent.Route route =
                (caller, fields) ->
                        serve(
                                ClusterAccess.over(
                                        agent.metadata(),
                                        () -> Optional.of(TlsFiles.in(agent.directory()))),
                                caller,
                                fields);
        agent.route(PATH, Machine.Role.HOST, route);
        TlsDirectory directory = new TlsDirectory(agent.directory());
        agent.every(
                "update the NVMe host key",
                INTERVAL,
                () -> {
                    Machine self = agent.self();
                    if (!ClusterAddresses.in(agent.directory()).nvme().isEmpty()) {
                        update(
                                directory,
                                fields ->
                                        self.isMember()
                                                ? route.serve(self, fields)
                                                : agent.client().callAny(PATH, fields));
                    }
                });
    }

    static void update(TlsDirectory directory, UnaryOperator<Map<String, String>> member) {
        String next =
                member.apply(
                                Map.of(
                                        DIGEST,
                                        digest(directory.has(FILE) ? directory.read(FILE) : "")))
                        .get(FILE);
        if (next != null) {
            directory.write(FILE, next);
        }
    }

    static Map<String, String> serve(
            ClusterAccess cluster, Machine caller, Map<String, String> fields) {
        NvmeHostKeys keys = new NvmeHostKeys(cluster);
        String host = MachineNqn.of(caller.name());
        HostKeyRow row = keys.find(host).orElseGet(() -> keys.create(host, ""));
        String file = keys.file(row).text() + "\n";
        if (digest(file).equals(fields.get(DIGEST))) {
            if (!row.confirmed()) {
                keys.confirm(row, false);
            }
            return Map.of();
        }
        // This member's list may be outdated, and the key may belong to the caller's successor.
        if (Machines.list(cluster)
                .named(caller.name())
                .filter(listed -> listed.key().equals(caller.key()))
                .isEmpty()) {
            throw new StorageException(
                    ErrorCode.DENIED, "this machine was removed from the cluster");
        }
        return Map.of(FILE, file);
    }

    private static String digest(String file) {
        return UUID.nameUUIDFromBytes(file.getBytes(UTF_8)).toString();
    }
}
