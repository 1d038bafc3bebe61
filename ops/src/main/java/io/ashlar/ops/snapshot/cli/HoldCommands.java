package io.ashlar.ops.snapshot.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.ReleaseHold;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.KeptPoint;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.snapshot.HoldsReport;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar hold}: the reasons why snapshots are still needed. */
@Command(
        name = "hold",
        description = "Lists and releases the holds that keep snapshots from being deleted.")
public record HoldCommands(Session session) {

    @Command(
            name = "list",
            description = "Lists the snapshots that are still needed, and what needs them.")
    void list(
            @Parameters(
                            paramLabel = "VOLUME",
                            arity = "0..1",
                            description = "Lists only the snapshots of this volume.")
                    Optional<String> volume) {
        session.print(
                HoldsReport.of(
                        holds(volume.map(name -> session.volumeOrRetained(name).volume().id()))));
    }

    private Answer.Holds holds(Optional<VolumeId> volume) {
        return session.ask(new Query.ListHolds(volume), Answer.Holds.class);
    }

    @Command(
            name = "release",
            description =
                    "Releases the hold of a process that has gone, or the holds that keep a replication point. The snapshot is not deleted, but its schedule may then delete it.")
    void release(
            @Parameters(paramLabel = "ID", description = "The id that 'hold list' shows.") UUID id,
            @Option(names = "--force", description = "Releases the hold even while it is active.")
                    boolean force) {
        List<Hold> holds = holds(Optional.empty()).holds();
        Hold hold =
                holds.stream()
                        .filter(found -> found.id().equals(id.toString()))
                        .findFirst()
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        "there is no hold %s on a snapshot; 'ashlar backup release' releases a hold on a backup"
                                                .formatted(id)));
        if (hold.active() && !force) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "the snapshot is still needed by %s: add --force to release it anyway"
                            .formatted(hold.owner()));
        }
        new Audit("hold.release", hold.snapshot(), "owner=" + hold.owner()).record(session);
        // The named hold goes last, so that an interrupted command can be repeated.
        String key = KeptPoint.keyOf(id, hold.snapshot());
        for (Hold other : holds) {
            if (other.kind() == Hold.Kind.PROCESS && !other.equals(hold)) {
                UUID otherId = UUID.fromString(other.id());
                if (KeptPoint.keyOf(otherId, other.snapshot()).equals(key)) {
                    session.submit(new ReleaseHold(otherId), Answer.Done.class);
                }
            }
        }
        session.submit(new ReleaseHold(id), Answer.Done.class);
        session.print(new DoneReport("released", hold.snapshot()));
    }
}
