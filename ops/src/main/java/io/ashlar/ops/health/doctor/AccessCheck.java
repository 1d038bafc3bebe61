package io.ashlar.ops.health.doctor;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.NbdSecurity;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.report.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds servers that give data to clients without credentials. That may be intended on a trusted
 * network, so it is no problem of the health model.
 */
public final class AccessCheck {

    private static final String KIND = "open-access";

    private AccessCheck() {}

    /** Returns a warning for each open port. Without TLS, a port on loopback gets none. */
    public static List<Warning> of(Answer.Servers cluster, boolean tls) {
        Predicate<HostPort> checked = address -> tls || !address.resolvesToLoopback();
        List<Warning> found = new ArrayList<>();
        for (ServerRow server : cluster.servers()) {
            String name = server.id().name();
            ServerLoad load = cluster.reports().getOrDefault(server.id(), ServerReport.NONE).load();
            if (load.nbd().filter(NbdSecurity::open).isPresent()
                    && checked.test(server.nbdAddress())) {
                found.add(new Warning(KIND, name, message("server " + name, tls)));
            }
            if (load.nvmeOpen()
                    && server.nvme().map(NvmePort::address).filter(checked).isPresent()) {
                found.add(new Warning(KIND, name, nvmeMessage(name)));
            }
        }
        return found;
    }

    private static String nvmeMessage(String server) {
        return "server %s admits NVMe hosts that have no key by their NQN alone: unless its network is trusted, give each host a key, and then set --nvme-tls required or --nvme-require-auth on"
                .formatted(server);
    }

    /** Returns the warning about a server's NBD port, with its remedy. */
    private static String message(String server, boolean tls) {
        return server
                + " gives NBD clients without a certificate access to all volumes: unless its network is trusted, "
                + (tls
                        ? "set --nbd-tls mutual, or restrict them with --nbd-access"
                        : "set --tls and --nbd-tls mutual");
    }
}
