package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Names;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the problems of single volumes. */
final class VolumeProblems {

    private final Health health;
    private final TablesView tables;

    VolumeProblems(Health health) {
        this.health = health;
        this.tables = health.tables;
    }

    Optional<Problem> unavailable(VolumeRow volume) {
        String name = Views.reference(tables, volume);
        return health.of(volume)
                .outage()
                .map(fault ->
                        fault.asProblem(
                                ProblemKind.UNAVAILABLE,
                                name,
                                subject(volume, name) + " is unavailable"));
    }

    Optional<Problem> parentOverridden(VolumeRow clone) {
        return health.of(clone)
                .fault(VolumeFault.Kind.PARENT_OVERRIDDEN)
                .map(fault ->
                        fault.asProblem(
                                ProblemKind.PARENT_OVERRIDDEN,
                                clone.name(),
                                "reads of volume '%s' may fail".formatted(clone.name())));
    }

    Problem writesWait(VolumeRow volume) {
        int copies = health.of(volume).usable();
        return ProblemKind.WRITES_WAIT
                .of(
                        volume.name(),
                        Advice.of(
                                "writes to volume '%s' wait: it has %s of the %s in-sync copies that it requires; bring back its other mirrors, or accept the risk with %s (command line of 0.4.0 or later)",
                                volume.name(),
                                copies,
                                volume.policy().minCopies(),
                                Action.SET_MIN_COPIES.on(volume.name(), copies)))
                .withCauses(causes(losses(volume)));
    }

    Problem degraded(VolumeRow volume) {
        List<Loss> losses = losses(volume);
        String causes =
                losses.stream()
                        .map(loss -> "; " + loss.text + ": " + Names.all(loss.servers))
                        .collect(Collectors.joining());
        String name = Views.reference(tables, volume);
        return ProblemKind.DEGRADED
                .of(
                        name,
                        "%s has %s of %s mirrors%s"
                                .formatted(
                                        subject(volume, name),
                                        health.of(volume).usable(),
                                        volume.policy().mirrors(),
                                        causes.isEmpty()
                                                ? "; the others are being resynced"
                                                : causes))
                .withCauses(causes(losses));
    }

    /** One reason for which mirrors on these servers are not usable. */
    private record Loss(String kind, String text, Set<ServerId> servers) {}

    private List<Loss> losses(VolumeRow volume) {
        Set<ServerId> rolledBack =
                servers(volume, (extent, at) -> extent.rolledBack().contains(at.mirror()));
        Set<ServerId> unreachable =
                servers(
                        volume,
                        (extent, at) ->
                                health.missingDevices().contains(at.device())
                                        && !extent.retiring().contains(at.mirror()));
        return Stream.of(
                        new Loss("rolled-back", "rolled back to an older state", rolledBack),
                        new Loss(
                                "power-loss",
                                "lost power",
                                servers(volume, VolumeFault.Kind.SUSPECT)),
                        new Loss(
                                "bad-blocks",
                                "bad blocks, which are being repaired",
                                servers(volume, VolumeFault.Kind.MIRROR_DAMAGED)),
                        new Loss("unreachable", "not reachable", unreachable))
                .filter(loss -> !loss.servers.isEmpty())
                .toList();
    }

    private static List<Problem.Cause> causes(List<Loss> losses) {
        return losses.stream()
                .flatMap(loss ->
                        loss.servers.stream()
                                .map(server -> new Problem.Cause(loss.kind, server.name())))
                .toList();
    }

    private static String subject(VolumeRow volume, String name) {
        if (volume.recoverable()) {
            return "deleted volume '" + name + "', which is kept for the undelete period,";
        }
        return volume.deleted()
                ? "deleted volume '" + name + "', which is kept for its snapshots or their clones,"
                : "volume '" + name + "'";
    }

    private Set<ServerId> servers(VolumeRow volume, VolumeFault.Kind kind) {
        return new TreeSet<>(
                health.of(volume).fault(kind).map(VolumeFault::servers).orElse(List.of()));
    }

    private Set<ServerId> servers(VolumeRow volume, BiPredicate<ExtentRow, LocationRow> wanted) {
        Set<ServerId> servers = new TreeSet<>();
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().require(id);
            extent.mirrors().stream()
                    .map(mirror -> tables.locations().require(mirror))
                    .filter(at -> wanted.test(extent, at))
                    .forEach(at -> servers.add(at.server()));
        }
        return servers;
    }

    /**
     * Describes the rewrites that wait for an operator; none until a new leader has read its clock.
     */
    static List<Problem> interruptedRewrites(TablesView tables, LeaderView leader) {
        return tables.rewrites().rows().stream()
                .filter(row -> leader.nowMillis() != 0 && !row.running(leader.nowMillis()))
                .map(row -> interrupted(Views.name(tables, row.volume()), row))
                .toList();
    }

    private static Problem interrupted(String volume, RewriteRow row) {
        return ProblemKind.REWRITE_INTERRUPTED.of(
                volume,
                Advice.of(
                        "volume '%s' cannot be used, because its %s was interrupted: run %s or %s",
                        volume,
                        row.source().description(),
                        Action.FINISH_REWRITE.on(volume),
                        Action.UNDO_REWRITE.on(volume)));
    }
}
