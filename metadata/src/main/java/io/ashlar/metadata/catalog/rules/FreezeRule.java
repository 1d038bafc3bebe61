package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.PublishedName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Freeze;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rules for freezing a volume before a snapshot (protocol.md, "Freezes"). */
public final class FreezeRule {
    /** How long a snapshot waits for the owner. Commands wait 30 s for a snapshot. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private FreezeRule() {}

    /** Returns the state in which a new snapshot of a volume begins. */
    public static Consistency first(VolumeRow volume) {
        return asked(volume).isPresent() ? Consistency.REQUESTED : Consistency.CRASH;
    }

    /** During a migration it is unknown which of the two owners runs the guest. */
    private static Optional<Publication> asked(VolumeRow volume) {
        List<Publication> owned = volume.publications().owned();
        return owned.size() == 1 && !"off".equals(volume.labels().get("freeze"))
                ? Optional.of(owned.getFirst())
                : Optional.empty();
    }

    /**
     * Whether a snapshot can take this step. No step can be repeated: a second report of a freeze
     * may be about another one, which began after the snapshot was taken.
     */
    public static boolean allows(SnapshotRow row, Consistency next) {
        Consistency now = row.consistency();
        return switch (next) {
            case REQUESTED -> false;
            case FROZEN -> now == Consistency.REQUESTED && row.cuts().isEmpty();
            case CRASH -> now == Consistency.REQUESTED || now == Consistency.FROZEN;
            case FILE_SYSTEM, APPLICATION -> now == Consistency.FROZEN && row.taken();
        };
    }

    /**
     * Returns the command that lets a planned snapshot proceed without its freeze, if that is due.
     */
    public static Optional<Command> expiry(TablesView tables, SnapshotRow row, Duration waited) {
        if (row.consistency() != Consistency.REQUESTED) {
            return Optional.empty();
        }
        Optional<String> failure =
                asked(tables.volumes().require(row.volume()))
                        .flatMap(Publication::owner)
                        .map(owner ->
                                "machine '%s' has not frozen the volume within %s s"
                                        .formatted(owner.opener().host(), TIMEOUT.toSeconds()));
        return failure.isPresent() && waited.compareTo(TIMEOUT) < 0
                ? Optional.empty()
                : Optional.of(
                        new Command.RecordFreeze(
                                row.volume(), row.id(), Consistency.CRASH, failure.orElse("")));
    }

    public static Answer.Freezes list(TablesView tables) {
        List<Freeze> freezes = new ArrayList<>();
        tables.table(Schema.PLANNED)
                .scan((id, volumeId) -> {
                    SnapshotRow row = Views.snapshot(tables, volumeId, id).orElseThrow();
                    if (row.consistency() == Consistency.REQUESTED) {
                        VolumeRow volume = tables.volumes().require(volumeId);
                        asked(volume).ifPresent(grant -> freezes.add(freeze(volume, grant, row)));
                    }
                });
        return new Answer.Freezes(freezes);
    }

    private static Freeze freeze(VolumeRow volume, Publication grant, SnapshotRow row) {
        return new Freeze(
                grant.owner().orElseThrow().opener().boot(),
                new PublishedName(volume.name(), grant.number()).toString(),
                volume.id(),
                row.id(),
                row.group().map(SnapshotGroup::first).orElse(row.id()));
    }
}
