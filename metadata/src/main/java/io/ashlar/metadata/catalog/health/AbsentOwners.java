package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.ClientLists;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.Owner;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the volumes that an owner holds without being connected, as that of a dead machine does.
 */
public final class AbsentOwners {
    /** A new owner may still be waiting for a takeover. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    private AbsentOwners() {}

    public static Optional<Problem> reminder(TablesView tables, LeaderView leader) {
        List<VolumeId> owned = leader.findings().scanned().owned();
        if (owned.isEmpty()) {
            return Optional.empty();
        }
        Answer.Clients clients = ClientLists.answer(tables, leader, new Query.ListClients(owned));
        Set<VolumeId> connected =
                clients.clients().stream().map(AttachedClient::volume).collect(Collectors.toSet());
        List<VolumeRow> held =
                owned.stream()
                        .filter(id -> clients.complete() && !connected.contains(id))
                        .flatMap(id -> tables.volumes().get(id).stream())
                        .filter(volume -> oldOwner(volume, leader).isPresent())
                        .toList();
        return held.stream()
                .findFirst()
                .map(first ->
                        ProblemKind.OWNER_ABSENT
                                .of(
                                        "",
                                        "volume '%s' is owned by %s, which is not connected%s: start that machine, or run 'ashlar release %1$s'"
                                                .formatted(
                                                        first.name(),
                                                        oldOwner(first, leader)
                                                                .orElseThrow()
                                                                .description(),
                                                        held.size() > 1
                                                                ? " (nor are the owners of %s more)"
                                                                        .formatted(held.size() - 1)
                                                                : ""))
                                .withDetail(first.id().toString()));
    }

    private static Optional<Owner> oldOwner(VolumeRow volume, LeaderView leader) {
        return volume.publications().rows().stream()
                .flatMap(row -> row.owner().stream())
                .filter(owner -> leader.clockMillis() - owner.sinceMillis() >= GRACE.toMillis())
                .findFirst();
    }
}
