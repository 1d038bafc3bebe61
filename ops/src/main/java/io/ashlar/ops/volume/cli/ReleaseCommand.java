package io.ashlar.ops.volume.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.ClientReport;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.volume.VolumePublication;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar release}: fences a volume's owners, so that another machine can take it. */
@Command(
        name = "release",
        description =
                "Fences the machines that have attached a volume, so that another can. Their writes that are not yet flushed may be lost.")
public final class ReleaseCommand implements Runnable {
    private final Session session;
    private final Confirmation confirmation;

    @Parameters(paramLabel = "VOLUME")
    private String name = "";

    @Option(names = "--yes", description = "Does not ask for confirmation.")
    private boolean yes;

    public ReleaseCommand(Session session, Confirmation confirmation) {
        this.session = session;
        this.confirmation = confirmation;
    }

    @Override
    public void run() {
        VolumeRow volume = session.volume(name).volume();
        List<Publication> owned = volume.publications().owned();
        if (owned.isEmpty()) {
            requireFree(volume);
            session.print(new DoneReport("released", name));
            return;
        }
        String owners =
                owned.stream()
                        .map(row -> row.owner().orElseThrow().description())
                        .collect(Collectors.joining(", and "));
        if (!yes) { // an owner that is failing over looks like a dead one
            confirm(
                    "volume '%s' is in use by %s, which may still be running"
                            .formatted(name, owners));
        }
        owned.forEach(row -> new VolumePublication(session, name).fence(row.node(), row.number()));
        // An owner may have rebooted meanwhile, and then has a new grant.
        Optional<String> remaining = session.volume(name).volume().publications().obstacle(name);
        if (remaining.isPresent()) {
            throw new StorageException(ErrorCode.IN_USE, remaining.get());
        }
        session.warnings().accept("fenced " + owners);
        session.print(new DoneReport("released", name));
    }

    /** A cluster manager would take success to mean that no other machine can write. */
    private void requireFree(VolumeRow volume) {
        Optional<List<ClientReport>> clients =
                ClientReport.ask(session, List.of(volume.id())).apply(volume.id());
        boolean mayBeConnected = !clients.equals(Optional.of(List.of()));
        Optional<String> obstacle =
                volume.publications()
                        .obstacle(name)
                        .or(() ->
                                Optional.of(
                                                "volume '%s' has no owner to fence, but may have other NBD clients: see 'ashlar volume show %1$s'"
                                                        .formatted(name))
                                        .filter(_ -> mayBeConnected));
        if (obstacle.isPresent()) {
            throw new StorageException(ErrorCode.IN_USE, obstacle.get());
        }
    }

    private void confirm(String state) {
        if (confirmation.prompt().isEmpty()) {
            throw new StorageException(ErrorCode.IN_USE, state + ": add --yes to fence it");
        }
        confirmation.require(state + ". Fence it?", "volume '" + name + "' was not released");
    }
}
