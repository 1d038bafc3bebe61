package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.Nqn;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.PathStates;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;

/**
 * Validates the commands that grant a node (a client machine) access to a volume or revoke that
 * access, and turns them into log events. Such a grant is called a publication. Once a volume has
 * publications, only those nodes may use it. A snapshot can be published to NVMe hosts, which
 * cannot read it otherwise.
 */
final class PublicationPlans {
    private static final int MAX_NODE_NAME = 256;

    /**
     * The volume or snapshot that a command names.
     *
     * @param label its description in messages
     * @param only the node whose publication alone is kept; empty to keep all
     */
    private record Target(
            String label, VolumeRow volume, Optional<SnapshotRow> snapshot, Optional<String> only) {

        static Target named(TablesView tables, String name) {
            Optional<SnapshotName> parts = SnapshotName.of(name);
            if (parts.isEmpty()) {
                return new Target(
                        "volume '" + name + "'",
                        Views.named(tables, name),
                        Optional.empty(),
                        Optional.empty());
            }
            VolumeRow volume = Views.namedOrRetained(tables, parts.get().volume());
            SnapshotRow snapshot = SnapshotPlans.snapshot(tables, volume, parts.get().snapshot());
            return new Target(
                    "snapshot '" + name + "'", volume, Optional.of(snapshot), Optional.empty());
        }

        String name() {
            return volume.name() + snapshot.map(row -> "@" + row.name()).orElse("");
        }

        Target keepingOnly(String node) {
            return new Target(label, volume, snapshot, Optional.of(node));
        }

        /** The publications that the command keeps. */
        Publications publications() {
            return only.map(node ->
                            new Publications(
                                    stored().changes(), stored().of(node).stream().toList()))
                    .orElseGet(this::stored);
        }

        private Publications stored() {
            return snapshot.map(SnapshotRow::publications).orElse(volume.publications());
        }

        Plan changedTo(Publications next) {
            return new Proposed(
                    snapshot.isPresent()
                            ? new Event.SnapshotPublished(volume.id(), snapshot.get().id(), next)
                            : new Event.VolumePublished(volume.id(), next));
        }

        /** Plans a command that adds and changes no publication. */
        Plan withoutAddition(TablesView tables) {
            Publications kept = publications();
            if (kept.rows().size() < stored().rows().size()) {
                return changedTo(new Publications(kept.changes() + 1, kept.rows()));
            }
            return new Answered(Views.answer(tables, volume.id()));
        }
    }

    private PublicationPlans() {}

    static Plan publish(TablesView tables, LeaderView leader, Command.PublishVolume c) {
        RewritePlans.checkPublication(tables, c);
        Target named = Target.named(tables, c.volume());
        Target target = c.only() ? named.keepingOnly(c.node()) : named;
        boolean required = c.requireAuthentication().orElse(false);
        if (c.requireAuthentication().isPresent()
                && (!Publications.isHost(c.node()) || (required && NodeNqn.isNodeId(c.node())))) {
            throw Refusal.invalid(
                    "'%s' cannot authenticate: only NVMe hosts outside Kubernetes can"
                            .formatted(c.node()));
        }
        Publications now = target.publications();
        Optional<Publications> added = added(tables, target, c);
        if (c.requireAuthentication().isEmpty()
                || now.requiresAuthentication(c.node()) == required) {
            return added.map(target::changedTo).orElseGet(() -> target.withoutAddition(tables));
        }
        if (required) {
            leader.requireReports(tables);
            checkPaths(tables, leader, target, c.node());
        }
        return target.changedTo(
                added.orElse(now).withAuthentication(c.node(), required, now.changes() + 1));
    }

    /** The servers would disconnect such paths, and a host without a secret would lose its disk. */
    private static void checkPaths(
            TablesView tables, LeaderView leader, Target target, String host) {
        HostSubsystem key =
                new HostSubsystem(
                        host, target.volume().id(), target.snapshot().map(SnapshotRow::id));
        if (target.publications().of(host).isEmpty()) {
            return;
        }
        PathStates states = new PathStates(tables, leader);
        if (states.connections()
                .anyMatch(path -> path.subsystem().equals(key) && !path.authenticated())) {
            throw Refusal.inUse(
                    "NVMe host %s is connected to %s without authentication, and would lose those paths: first add its secret as install/nvme-security.md describes, or disconnect it"
                            .formatted(host, target.label()));
        }
        if (states.known().lost().containsKey(key)) {
            throw Refusal.inUse(
                    "NVMe host %s has lost its last path to %s, and may try to reconnect without a secret: first connect it again, or unpublish the volume"
                            .formatted(host, target.label()));
        }
        states.requireReports();
    }

    /** Returns the list with the new publication, or empty if that exists already. */
    private static Optional<Publications> added(
            TablesView tables, Target target, Command.PublishVolume c) {
        checkNode(c.node());
        target.snapshot().ifPresent(row -> checkSnapshot(target, row, c.node()));
        boolean readOnly = c.readOnly() || target.snapshot().isPresent();
        boolean shared = c.shared() || target.snapshot().isPresent();
        Publications now = target.publications();
        Optional<Publication> existing = now.of(c.node());
        if (existing.isPresent()) {
            checkSame(target, existing.get(), readOnly, shared);
            return Optional.empty();
        }
        checkOthers(target.name(), now, shared);
        if (Publications.isHost(c.node())) {
            HostKeyRule.checkMachine(tables, c.node(), List.of(target.volume().name()));
            checkNvme(tables);
        }
        long rewriteChanges =
                tables.table(Schema.REWRITE_CHANGES).get(target.volume().id()).orElse(0L);
        if (now.needsNumber(rewriteChanges, c.node(), readOnly)) {
            return Optional.of(now.withNumbered(c.node(), shared));
        }
        return Optional.of(now.with(c.node(), readOnly, shared));
    }

    static void checkNode(String node) {
        if (Publications.isHost(node) && !Nqn.isValid(node)) {
            throw Refusal.invalid(
                    "a host's NQN must have 5 to 223 printable ASCII characters, and no spaces");
        }
        if (NodeNqn.parse(node).isPresent()) {
            throw Refusal.invalid(
                    "'%s' ends with a publication's number: publish to '%s'"
                            .formatted(node, NodeNqn.withoutNumber(node)));
        }
        if (node.isEmpty() || node.length() > MAX_NODE_NAME || !Utf8.isOneLine(node)) {
            throw Refusal.invalid(
                    "a node's name must have 1 to "
                            + MAX_NODE_NAME
                            + " characters, and no control characters");
        }
    }

    private static void checkSnapshot(Target target, SnapshotRow snapshot, String node) {
        if (!Publications.isHost(node)) {
            throw Refusal.invalid(
                    "%s can be published only to NVMe hosts; NBD clients attach it by its name"
                            .formatted(target.label()));
        }
        if (!snapshot.taken()) {
            throw Refusal.conflict(target.label() + " is not taken yet: try again in a moment");
        }
    }

    private static void checkSame(
            Target target, Publication existing, boolean readOnly, boolean shared) {
        if (existing.readOnly() != readOnly || existing.shared() != shared) {
            throw Refusal.alreadyExists(
                    "%s is published to node '%s' already, %s and %s"
                            .formatted(
                                    target.label(),
                                    existing.node(),
                                    existing.readOnly() ? "read-only" : "read-write",
                                    existing.shared() ? "shared" : "exclusive"));
        }
    }

    private static void checkOthers(String name, Publications now, boolean shared) {
        List<Publication> others = now.rows();
        for (Publication other : others) {
            if (!shared || !other.shared()) {
                throw Refusal.inUse(other.obstacle(name));
            }
        }
        if (others.size() >= Publications.MOST) {
            throw Refusal.invalid(
                    "'%s' is published to %s nodes, which is the maximum"
                            .formatted(name, Publications.MOST));
        }
    }

    private static void checkNvme(TablesView tables) {
        if (tables.servers().rows().stream().allMatch(row -> row.nvme().isEmpty())) {
            throw Refusal.conflict(
                    "no server listens for NVMe: start the servers with --nvme HOST");
        }
    }

    static Plan unpublish(TablesView tables, Command.UnpublishVolume c) {
        Target target = Target.named(tables, c.volume());
        Publications now = target.publications();
        boolean existing =
                now.rows().stream()
                        .filter(row -> c.node().isEmpty() || c.node().equals(row.node()))
                        .anyMatch(row -> c.number() == 0 || c.number() == row.number());
        if (!existing) {
            return target.withoutAddition(tables);
        }
        return target.changedTo(c.node().isEmpty() ? now.empty() : now.without(c.node()));
    }
}
