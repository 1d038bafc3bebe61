package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.Consistency;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.ClientLists;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.Owner;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;

/** Decides whether an opener becomes a volume's owner (protocol.md, "Owners"). */
final class OwnerPlans {
    private OwnerPlans() {}

    static Plan take(TablesView tables, LeaderView leader, Command.TakeVolume c) {
        VolumeRow volume = VolumePlans.existing(tables, c.volume());
        Publications now = volume.publications();
        if (!now.ownedBy(c.opener()::equals).isEmpty()
                || (volume.isShared() && now.rows().isEmpty())) {
            return new Plan.Answered(Views.answer(tables, volume.id()));
        }
        Owner owner = new Owner(c.opener(), leader.clockMillis());
        PublicationPlans.checkNode(owner.node());
        Refusal.throwIfPresent(ErrorCode.IN_USE, RewriteRow.refusal(volume));
        if (c.migration()) {
            checkNotFrozen(tables, volume);
        }
        Optional<AttachedClient> plain =
                now.rows().isEmpty() ? anyClient(tables, leader, volume) : Optional.empty();
        if (plain.isPresent()
                && c.migration()) { // the source has no grant, so the destination gets none
            return new Plan.Answered(Views.answer(tables, volume.id()));
        }
        Refusal.throwIfPresent(
                ErrorCode.CONFLICT, plain.map(client -> client.obstacle(volume.name())));
        List<Publication> gone = now.ownedBy(c.opener()::succeeds);
        Publications others =
                new Publications(
                        now.changes(),
                        now.rows().stream().filter(row -> !gone.contains(row)).toList());
        // Node names are unique, and two machines may have one host name.
        if (others.of(owner.node()).isPresent() || !isMigration(c, others)) {
            Refusal.throwIfPresent(ErrorCode.IN_USE, others.obstacle(volume.name()));
        }
        return new Plan.Proposed(new Event.VolumePublished(volume.id(), others.with(owner)));
    }

    /** Whether the only other owner is the source of the opener's guest. */
    private static boolean isMigration(Command.TakeVolume c, Publications others) {
        String guest = c.opener().guest();
        return c.migration()
                && !guest.isEmpty()
                && !others.several()
                && !others.ownedBy(source -> source.guest().equals(guest)).isEmpty();
    }

    /** Only the source's machine would thaw the guest. */
    private static void checkNotFrozen(TablesView tables, VolumeRow volume) {
        if (Views.snapshots(tables, volume.id()).stream()
                .anyMatch(row -> !row.taken() && row.consistency() != Consistency.CRASH)) {
            throw Refusal.unavailable(
                    "volume '%s' is being frozen for a snapshot: try again in a moment"
                            .formatted(volume.name()));
        }
    }

    /** Returns a client without a publication, which a new one would fence. */
    private static Optional<AttachedClient> anyClient(
            TablesView tables, LeaderView leader, VolumeRow volume) {
        if (volume.lease().holder().isEmpty()) {
            return Optional.empty();
        }
        Answer.Clients found =
                ClientLists.answer(tables, leader, new Query.ListClients(List.of(volume.id())));
        if (found.clients().isEmpty() && !found.complete()) {
            throw Refusal.unavailable(
                    "the servers have not yet reported the clients of volume '%s': try again in a moment"
                            .formatted(volume.name()));
        }
        return found.clients().stream().findFirst();
    }
}
