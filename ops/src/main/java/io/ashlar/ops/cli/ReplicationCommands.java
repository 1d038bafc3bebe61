package io.ashlar.ops.cli;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.ConfigureReplication;
import io.ashlar.metadata.api.Command.CreateReplication;
import io.ashlar.metadata.api.Command.DeleteReplication;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.ops.action.Answers;
import io.ashlar.ops.action.Arguments;
import io.ashlar.ops.action.MetadataRequests;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.replication.ReplicaDrill;
import io.ashlar.ops.replication.ReplicationGroups;
import io.ashlar.ops.replication.RoleChanges;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.ReplicationReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar replication}: the groups of volumes that are replicated with another cluster. */
@Command(
        name = "replication",
        description = "Replicates groups of volumes to another cluster, and fails over to it.")
final class ReplicationCommands {
    private final Session session;
    private final ReplicationGroups groups;

    /** The options of {@code create} and {@code set}. */
    static final class Settings {
        @Option(
                names = "--every",
                paramLabel = "PERIOD",
                description =
                        "The time between two points, from 5s to 1w (default: 30s for a new group).")
        private Optional<Period> every = Optional.empty();

        @Option(
                names = "--keep",
                paramLabel = "N",
                description =
                        "The number of points that this cluster retains as the replica, at most 100 (default: 10 for a new group).")
        private Optional<Integer> keep = Optional.empty();

        ReplicationSettings of(ReplicationSettings current) {
            return Arguments.checked(() -> current.with(every, keep));
        }
    }

    ReplicationCommands(Session session) {
        this.session = session;
        this.groups = new ReplicationGroups(session);
    }

    @Command(
            name = "create",
            description = "Offers volumes to a remote, which creates replicas of the same names.")
    void create(
            @Parameters(paramLabel = "GROUP") String name,
            @Parameters(paramLabel = "VOLUME", arity = "1..*") List<String> volumes,
            @Option(
                            names = "--remote",
                            paramLabel = "NAME",
                            required = true,
                            description = "The remote to offer them to.")
                    String remote,
            @Mixin Settings settings) {
        CreateReplication command =
                new CreateReplication(
                        name,
                        UUID.randomUUID(),
                        remote,
                        volumes,
                        settings.of(ReplicationSettings.DEFAULT),
                        false);
        Answers.retryWhileUnavailable(() -> session.submit(command, Answer.Done.class));
        show(name);
    }

    @Command(name = "list", description = "Lists the groups with their roles and lag.")
    void list() {
        session.print(ReplicationReport.Listing.of(groups.all()));
    }

    @Command(name = "show", description = "Shows a group, its transfer and its points.")
    void show(@Parameters(paramLabel = "GROUP") String name) {
        session.print(groups.get(name).report());
    }

    @Command(
            name = "set",
            description =
                    "Changes the period or the retention. The replica's settings are the ones in effect.")
    void set(@Parameters(paramLabel = "GROUP") String name, @Mixin Settings settings) {
        session.submit(
                new ConfigureReplication(name, settings.of(groups.get(name).row().settings())),
                Answer.Done.class);
        show(name);
    }

    @Command(
            name = "test",
            description =
                    "Creates writable clones of all volumes of one point, while replication continues.")
    void test(
            @Parameters(paramLabel = "GROUP") String name,
            @Option(
                            names = "--point",
                            paramLabel = "NAME",
                            description = "The point (default: the newest).")
                    Optional<String> point,
            @Option(
                            names = "--suffix",
                            paramLabel = "TEXT",
                            defaultValue = "-test",
                            description =
                                    "What to append to the volumes' names (default: ${DEFAULT-VALUE}).")
                    String suffix) {
        session.print(
                session.withClient(metadata ->
                        ReplicaDrill.run(
                                MetadataRequests.over(metadata),
                                name,
                                point,
                                suffix,
                                UUID.randomUUID())));
    }

    @Command(
            name = "demote",
            description =
                    "Ends all clients' access to a primary, so that its replica can be promoted without loss.")
    void demote(@Parameters(paramLabel = "GROUP") String name) {
        session.print(new RoleChanges(session, name).demote());
    }

    @Command(
            name = "promote",
            description =
                    "Makes this cluster the primary. The other one must be demoted and reachable, unless --force is given.")
    void promote(
            @Parameters(paramLabel = "GROUP") String name,
            @Option(
                            names = "--force",
                            description =
                                    "Continues from the newest point, without the other cluster.")
                    boolean force,
            @Option(
                            names = "--accept-loss",
                            description =
                                    "Confirms --force, which otherwise only shows the age of that point.")
                    boolean acceptLoss,
            @Option(
                            names = "--timeout",
                            paramLabel = "SECONDS",
                            defaultValue = "600",
                            description =
                                    "How long to wait for the promotion (default: ${DEFAULT-VALUE}).")
                    long timeout) {
        RoleChanges changes = new RoleChanges(session, name);
        if (force) {
            changes.checkLoss(acceptLoss);
        }
        session.print(changes.promote(force, Duration.ofSeconds(timeout)));
    }

    @Command(
            name = "rejoin",
            description =
                    "Ends a split brain: this cluster keeps its content in snapshots, and becomes the replica.")
    void rejoin(@Parameters(paramLabel = "GROUP") String name) {
        session.print(new RoleChanges(session, name).rejoin());
    }

    @Command(
            name = "delete",
            description = "Ends replication on this cluster. The other cluster keeps its data.")
    void delete(
            @Parameters(paramLabel = "GROUP") String name,
            @Option(
                            names = "--volumes",
                            description =
                                    "Deletes the volumes and points of a replica. A replica cannot be deleted without it.")
                    boolean volumes) {
        session.submit(new DeleteReplication(name, volumes), Answer.Done.class);
        session.print(new DoneReport("deleted", name));
    }
}
