package io.ashlar.ops.replication.cli;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.AddToReplication;
import io.ashlar.metadata.api.Command.ConfigureReplication;
import io.ashlar.metadata.api.Command.CreateReplication;
import io.ashlar.metadata.api.Command.DeleteReplication;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.ops.apiclient.relay.RelayClient;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.replication.FailoverWarnings;
import io.ashlar.ops.replication.ReplicaDrill;
import io.ashlar.ops.replication.ReplicationGroups;
import io.ashlar.ops.replication.ReplicationGroups.Found;
import io.ashlar.ops.replication.ReplicationReport;
import io.ashlar.ops.replication.RoleChanges;
import io.ashlar.ops.replication.SiteRoles;
import io.ashlar.ops.report.DoneReport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ashlar replication}: the groups of volumes that are replicated with another cluster. */
@Command(
        name = "replication",
        addMethodSubcommands = false,
        description = "Replicates groups of volumes to another cluster, and fails over to it.")
public final class ReplicationCommands {
    /**
     * The replica reports its lag, so its content seems newer by the time that the report takes.
     */
    private static final long REPORT_DELAY_MILLIS = 10_000;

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

    /** The options with which {@code promote} and {@code demote} act on a whole site. */
    static final class Site {
        @Spec(Spec.Target.MIXEE)
        private @Nullable CommandSpec command;

        @Option(
                names = "--all",
                description =
                        "Acts on all groups instead of one. A group that fails does not stop the others.")
        private boolean all;

        @Option(
                names = "--remote",
                paramLabel = "NAME",
                description =
                        "Limits --all to the groups of this remote. It is needed if there are several.")
        private Optional<String> remote = Optional.empty();

        boolean replaces(Optional<String> group) {
            if (all == group.isPresent() || (remote.isPresent() && !all)) {
                throw new ParameterException(
                        Objects.requireNonNull(command).commandLine(),
                        "name one GROUP, or give --all with an optional --remote");
            }
            return all;
        }
    }

    public ReplicationCommands(Session session) {
        this.session = session;
        this.groups = new ReplicationGroups(session);
    }

    @LongRunning(until = "the replica has its first point", waits = false)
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
        if (session.newWait().enabled()) {
            await(name, group -> group.row().status().syncedMillis() > 0);
        }
        show(name);
    }

    @LongRunning(until = "the replica has the volumes", waits = false)
    @Command(
            name = "add",
            description =
                    "Adds volumes to a group at its primary. The replica copies only these in full.")
    void add(
            @Parameters(paramLabel = "GROUP") String name,
            @Parameters(paramLabel = "VOLUME", arity = "1..*") List<String> volumes) {
        AddToReplication command = new AddToReplication(name, volumes, UUID.randomUUID());
        Answers.retryWhileUnavailable(() -> session.submit(command, Answer.Done.class));
        if (session.newWait().enabled()) {
            long added = groups.get(name).nowMillis() + REPORT_DELAY_MILLIS;
            await(name, group -> group.row().status().syncedMillis() > added);
        }
        show(name);
    }

    private Found await(String name, Predicate<Found> condition) {
        return groups.await(name, condition, session.newWait());
    }

    @Command(name = "list", description = "Lists the groups with their roles and lag.")
    void list() {
        session.print(ReplicationReport.Listing.of(groups.all()));
    }

    @Command(name = "show", description = "Shows a group, its transfer and its points.")
    void show(@Parameters(paramLabel = "GROUP") String name) {
        session.print(
                session.api()
                        .map(api ->
                                api.get(
                                        RelayClient.path("replications", name),
                                        ReplicationReport.class))
                        .orElseGet(() -> new FailoverWarnings(session).report(groups.get(name))));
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
        session.print(ReplicaDrill.run(session, name, point, suffix, UUID.randomUUID()));
    }

    @Command(
            name = "demote",
            description =
                    "Ends all clients' access to a primary, so that its replica can be promoted without loss.")
    void demote(
            @Parameters(paramLabel = "GROUP", arity = "0..1") Optional<String> name,
            @Mixin Site site) {
        if (site.replaces(name)) {
            changeAll(site, SiteRoles::demote);
        } else {
            session.print(new RoleChanges(session, name.orElseThrow()).demote());
        }
    }

    private void changeAll(Site site, Function<SiteRoles, SiteRoles.Outcome> change) {
        SiteRoles.Outcome outcome = change.apply(new SiteRoles(session, site.remote));
        session.print(outcome.changed());
        outcome.check();
    }

    @LongRunning(until = "clients can attach the volumes", timeout = "10min")
    @Command(
            name = "promote",
            description =
                    "Makes this cluster the primary. The other one must be demoted and reachable, unless --force is given.")
    void promote(
            @Parameters(paramLabel = "GROUP", arity = "0..1") Optional<String> name,
            @Mixin Site site,
            @Option(
                            names = "--force",
                            description =
                                    "Continues from the newest point, without the other cluster.")
                    boolean force,
            @Option(
                            names = "--accept-loss",
                            description =
                                    "Confirms --force, which otherwise only shows the age of that point.")
                    boolean acceptLoss) {
        if (site.replaces(name)) {
            changeAll(
                    site,
                    roles -> {
                        roles.checkLoss(!force || acceptLoss);
                        return roles.promote(force, session.newWait());
                    });
            return;
        }
        RoleChanges changes = new RoleChanges(session, name.orElseThrow());
        if (force) {
            changes.checkLoss(acceptLoss);
        }
        session.print(changes.promote(force, session.newWait()));
    }

    @LongRunning(until = "this cluster has caught up with the primary", waits = false)
    @Command(
            name = "rejoin",
            description =
                    "Ends a split brain: this cluster keeps its content in snapshots, and becomes the replica.")
    void rejoin(@Parameters(paramLabel = "GROUP") String name) {
        ReplicationReport begun = new RoleChanges(session, name).rejoin();
        session.print(
                session.newWait().enabled() ? await(name, Found::hasCaughtUp).report() : begun);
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
