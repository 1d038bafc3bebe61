package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.Nqn;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.PathStates;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Validates the commands for the keys of NVMe hosts. A connected host changes to a key in two
 * steps: the servers first accept it too, and after the confirmation nothing else.
 */
final class HostKeyPlans {
    private static final Pattern SEALED = Pattern.compile("[A-Za-z0-9+/=]{1,400}");

    private HostKeyPlans() {}

    static Plan create(TablesView tables, LeaderView leader, Command.CreateHostKey c) {
        check(c);
        Optional<HostKeyRow> existing = HostKeyRule.find(tables, c.host());
        if (existing.isPresent()) {
            if (!existing.get().prefix().equals(c.prefix())) {
                throw Refusal.alreadyExists(
                        "NVMe host %s has a key with another prefix".formatted(c.host()));
            }
            return Plan.DONE;
        }
        if (tables.table(Schema.HOST_KEYS).rows().size() >= HostKeyRow.MAX_HOSTS) {
            throw Refusal.invalid(
                    "at most %s NVMe hosts can have keys".formatted(HostKeyRow.MAX_HOSTS));
        }
        List<String> volumes = HostKeyRule.volumes(tables, c.host());
        HostKeyRule.checkMachine(tables, c.host(), volumes);
        // The kernel of a host with volumes may hold controllers, even if no server sees them now.
        boolean required = MachineNqn.name(c.host()).isPresent() || volumes.isEmpty();
        return store(
                tables,
                new HostKeyRow(
                        c.host(), c.prefix(), checked(c.sealed()), Optional.empty(), required));
    }

    private static void check(Command.CreateHostKey c) {
        if (!Nqn.isValid(c.host()) || NodeNqn.parse(c.host()).isPresent()) {
            throw Refusal.invalid(
                    "a host's NQN starts with 'nqn.', and has at most 223 printable ASCII characters, no spaces and no publication's number");
        }
        if (!c.prefix().isEmpty()) {
            VolumePlans.checkName("the prefix of a volume", c.prefix());
            if (NodeNqn.isNodeId(c.host()) || MachineNqn.name(c.host()).isPresent()) {
                throw new Refusal(
                        ErrorCode.DENIED,
                        "the key of a Kubernetes node or of a joined machine cannot have a prefix");
            }
        }
    }

    private static String checked(String sealed) {
        if (!SEALED.matcher(sealed).matches()) {
            throw Refusal.invalid("a host's key must be sealed");
        }
        return sealed;
    }

    static Plan rotate(TablesView tables, Command.RotateHostKey c) {
        HostKeyRow row = existing(tables, c.host());
        if (row.previous().isPresent() || row.sealed().equals(c.sealed())) {
            return Plan.DONE;
        }
        return store(
                tables,
                new HostKeyRow(
                        row.host(),
                        row.prefix(),
                        checked(c.sealed()),
                        Optional.of(row.sealed()),
                        row.required()));
    }

    static Plan confirm(TablesView tables, LeaderView leader, Command.ConfirmHostKey c) {
        HostKeyRow row = existing(tables, c.host());
        if (!row.sealed().equals(c.sealed())) {
            throw Refusal.conflict(
                    "NVMe host %s has got a newer key meanwhile".formatted(c.host()));
        }
        if (row.confirmed()) {
            return Plan.DONE;
        }
        if (!c.force() && !HostKeyRule.volumes(tables, c.host()).isEmpty()) {
            checkServers(tables, leader);
            checkPaths(new PathStates(tables, leader), c.host());
        }
        return store(
                tables,
                new HostKeyRow(row.host(), row.prefix(), row.sealed(), Optional.empty(), true));
    }

    /** The paths of a server say which key they use only after it has read the newest one. */
    private static void checkServers(TablesView tables, LeaderView leader) {
        for (ServerId server : Views.liveServers(tables)) {
            ServerReport report = leader.reports().get(server);
            if (tables.servers().require(server).nvme().isPresent()
                    && (report == null
                            || report.load().hostKeys().changes() < HostKeyRule.changes(tables))) {
                throw Refusal.unavailable(
                        "server '%s' has not read the newest host keys yet: try again in a moment"
                                .formatted(server));
            }
        }
    }

    private static void checkPaths(PathStates states, String host) {
        states.requireReports();
        List<NvmeConnection> paths =
                states.connections().filter(path -> path.subsystem().host().equals(host)).toList();
        if (paths.isEmpty()
                || paths.stream().anyMatch(path -> !path.authenticated() || path.previousKey())) {
            throw Refusal.inUse(
                    "NVMe host %s does not use its new key on all paths, and could lose its disks: install the key there and wait for the service ashlar-nvme, or use --force"
                            .formatted(host));
        }
    }

    static Plan remove(TablesView tables, Command.RemoveHostKey c) {
        HostKeyRow row = existing(tables, c.host());
        if (!c.force() && !HostKeyRule.volumes(tables, c.host()).isEmpty()) {
            throw Refusal.inUse(
                    "volumes are published to NVMe host %s: unpublish them first, or use --force to disconnect it"
                            .formatted(c.host()));
        }
        return new Plan.Proposed(
                new Event.HostKeyChanged(c.host(), Optional.of(row), Optional.empty()));
    }

    private static HostKeyRow existing(TablesView tables, String host) {
        return HostKeyRule.find(tables, host)
                .orElseThrow(() -> Refusal.notFound("NVMe host " + host + " has no key"));
    }

    private static Plan store(TablesView tables, HostKeyRow row) {
        return new Plan.Proposed(
                new Event.HostKeyChanged(
                        row.host(), HostKeyRule.find(tables, row.host()), Optional.of(row)));
    }
}
