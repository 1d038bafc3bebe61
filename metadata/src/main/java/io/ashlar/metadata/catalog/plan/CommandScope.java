package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.metadata.catalog.rules.OperationRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rights that an API token needs for a command, and the command's description for the cluster's
 * history. {@link #of} is the list of the commands that tokens may send.
 *
 * @param names the volumes that must be inside the token's prefix; the first one is the subject. An
 *     unknown id stands as the empty name, which no prefix covers, so that a refusal does not
 *     reveal whether it exists
 * @param text what the command did, naming no volume but the subject, because the owners of that
 *     volume may read it. It is empty for the steps of a job, whose start is recorded
 */
record CommandScope(Role role, List<String> names, String text) {

    private static final int MAX_TEXT = 600;
    private static final List<String> UNKNOWN = List.of("");

    /** Shortens the text and removes control characters, which a node's name may contain. */
    CommandScope {
        text =
                text.codePoints()
                        .limit(MAX_TEXT)
                        .map(c -> Character.isISOControl(c) ? ' ' : c)
                        .collect(
                                StringBuilder::new,
                                StringBuilder::appendCodePoint,
                                StringBuilder::append)
                        .toString();
    }

    /** Returns the subject, or an empty string if the command concerns no volume. */
    String volume() {
        return names.isEmpty() ? "" : names.getFirst();
    }

    /** Returns the scope of a command, and refuses one that no token may send. */
    static CommandScope of(TablesView tables, Command command) {
        return switch (command) {
            case Command.CreateVolume c -> volumes(List.of(c.name()), "%s was created");
            // The result of a job that has verified a backup. The row covers all tenants.
            case Command.ChangeVerification _ -> admin("");
            case Command.RemoveSource _ -> volumes(List.of(), "");
            case Command.RecordAction c -> volumes(List.of(c.subject()), "");
            case Command.CloneSnapshot c ->
                    volumes(List.of(c.name(), c.volume()), "a clone was created");
            case Command.GrowVolume c -> volume(tables, c.volume(), "%s grew");
            case Command.ConfigureVolume c ->
                    volume(tables, c.volume(), "the settings of %s were changed");
            case Command.FlattenVolume c -> volume(tables, c.volume(), "%s is being flattened");
            case Command.RenameVolume c ->
                    new CommandScope(
                            Role.VOLUMES,
                            List.of(c.newName(), c.name()),
                            "the former names of volume " + c.newName() + " were freed");
            case Command.LabelSnapshot c ->
                    volumes(
                            List.of(c.change().volume()),
                            "the labels of snapshot " + c.snapshot() + " of %s were changed");
            case Command.SetLabels c ->
                    volumes(List.of(c.volume()), "the labels of %s were changed");
            case Command.DeleteVolume c -> volumes(List.of(c.name()), "%s was deleted");
            case Command.UndeleteVolume c -> {
                String before = Views.name(tables, c.volume());
                yield volumes(
                        List.of(c.name().isEmpty() ? before : c.name(), before),
                        "a volume was undeleted");
            }
            case Command.PurgeVolume c -> volume(tables, c.volume(), "%s was purged");
            case Command.ChangeSettings c ->
                    volumes(List.of(c.volume()), "the settings of %s were changed");
            case Command.CreateFromSource c -> {
                // Only an administrator may make a runner connect to an address.
                CommandScope scope = of(tables, c.creation());
                yield c.source().kind() == RewriteSource.Kind.RESTORE
                        ? scope
                        : new CommandScope(Role.ADMIN, scope.names, scope.text);
            }
            case Command.PublishVolume c -> export(c.volume(), published(c));
            case Command.UnpublishVolume c ->
                    export(
                            c.volume(),
                            "was unpublished from "
                                    + (c.node().isEmpty() ? "all nodes" : c.node()));
            case Command.PlanSnapshots c -> snapshots(c.snapshots());
            case Command.DeleteSnapshot c ->
                    new CommandScope(
                            Role.VOLUMES,
                            List.of(c.volume()),
                            "snapshot %s@%s was deleted".formatted(c.volume(), c.name()));
            case Command.SetSchedule c ->
                    volumes(
                                    c.volumes(),
                                    c.settings().kind().word()
                                            + "s of %s are scheduled every "
                                            + c.settings().recurrence().every())
                            .and(
                                    tables,
                                    VolumeSchedules.samePurpose(
                                                    tables,
                                                    Views.ids(tables, c.volumes()),
                                                    c.settings())
                                            .stream()
                                            .map(Schedule::volumes));
            case Command.RemoveSchedule c ->
                    volumes(
                                    names(
                                            tables,
                                            tables.schedules()
                                                    .get(c.schedule())
                                                    .map(ScheduleRow::volumes)),
                                    "a snapshot schedule of %s was removed"
                                            + (c.snapshots() ? ", with its snapshots" : ""))
                            .and(tables, Stream.of(losingSnapshots(tables, c)));

            case Command.RequestDrill c ->
                    job(tables, c.job(), "a restore drill of %s was requested");
            case Command.RemoveJob c -> job(tables, c.job(), "a backup schedule of %s was removed");
            case Command.RequestJob c ->
                    job(tables, c.job(), "a scheduled backup of %s was requested");
            case Command.RecordBackup c when c.job() == 0 ->
                    volume(tables, c.backup().volume(), "a backup of %s was stored");
            case Command.ForgetBackup c ->
                    volume(tables, c.volume(), "the last backup of %s was deleted");
            case Command.RecordRequest c ->
                    new CommandScope(Role.VOLUMES, List.of(c.volume()), c.text());
            case Command.StartOperation c ->
                    new CommandScope(
                            Role.VOLUMES,
                            List.of(c.volume()),
                            "job %s (%s) was started%s"
                                    .formatted(
                                            c.id(),
                                            c.kind(),
                                            c.volume().isEmpty()
                                                    ? ""
                                                    : " on volume " + c.volume()));
            case Command.CancelOperation c ->
                    volumes(
                            OperationRule.find(tables, c.id())
                                    .map(found -> List.of(found.row().volume()))
                                    .orElse(UNKNOWN),
                            "job " + c.id() + " was cancelled");
            case Command.CreateHostKey c -> hostKey(c.prefix());
            case Command.RotateHostKey c -> hostKey(HostKeyRule.prefix(tables, c.host()));
            case Command.ConfirmHostKey c -> hostKey(HostKeyRule.prefix(tables, c.host()));
            case Command.RemoveHostKey c -> hostKey(HostKeyRule.prefix(tables, c.host()));
            case Command.AdoptIdentity c -> volume(tables, c.row().volume(), "");
            case Command.StartRewrite c -> volume(tables, c.row().volume(), "");
            case Command.UpdateRewrite c -> volume(tables, c.volume(), "");
            case Command.EndRewrite c -> volume(tables, c.volume(), "");
            case Command.HoldSnapshot c -> volume(tables, c.row().snapshot().volume(), "");
            case Command.ReleaseHold c ->
                    volumes(
                            tables
                                    .table(Schema.HOLDS)
                                    .get(c.id())
                                    .map(row -> Views.name(tables, row.snapshot().volume()))
                                    .stream()
                                    .toList(),
                            "");
            case Command.SetRemote c -> admin("remote " + c.name() + " was set");
            case Command.RemoveRemote c -> admin("remote " + c.name() + " was removed");
            case Command.CreateReplication c when !c.replica() ->
                    new CommandScope(
                            Role.VOLUMES,
                            Stream.concat(Stream.of(c.name()), c.volumes().stream()).toList(),
                            "replication group " + c.name() + " was created");
            case Command.ConfigureReplication c -> group(tables, c.name(), "was changed");
            case Command.AddToReplication c -> {
                CommandScope group = group(tables, c.name(), "has gained volumes");
                yield new CommandScope(
                        group.role,
                        Stream.concat(group.names.stream(), c.volumes().stream()).toList(),
                        group.text);
            }
            case Command.ReportPeriod c -> remote(c.remote());
            case Command.DeleteReplication c -> group(tables, c.name(), "was deleted");
            case Command.ChangeRole c ->
                    group(
                            tables,
                            c.name(),
                            "was asked to "
                                    + c.change().name().toLowerCase(Locale.ROOT).replace('_', '-'));
            case Command.ServePeer c -> remote(c.remote());
            case Command.SetSelector c -> admin("selector " + Labels.text(c.labels()) + " was set");
            case Command.RemoveSelector c -> admin("selector " + c.id() + " was removed");
            case Command.ApplySelectors() -> admin("");
            case Command.ProtectJob _ -> admin("");
            case Command.DrainServer c -> operator(c.server() + drain(c.draining()));
            case Command.DrainDevice c ->
                    operator(device(tables, c.server(), c.device()) + drain(c.draining()));
            case Command.RemoveServer c -> admin(c.server() + " was removed");
            case Command.RemoveDevice c ->
                    admin(device(tables, c.server(), c.device()) + " was removed");
            case Command.SetDeviceClass c ->
                    operator(
                            device(tables, c.server(), c.device())
                                    + " got the class "
                                    + c.deviceClass().name());
            case Command.EnterMaintenance c -> operator(c.server() + " is in maintenance mode");
            case Command.ExitMaintenance c -> operator(c.server() + " left maintenance mode");
            case Command.FinalizeUpgrade _ -> admin("the upgrade was finalized");
            case Command.Configure _, Command.SwitchBalancer _ ->
                    admin("the cluster's settings were changed");
            default ->
                    throw new Refusal(
                            ErrorCode.DENIED,
                            "no token may send the command " + command.getClass().getSimpleName());
        };
    }

    /** The description of the volumes replaces {@code %s} in the text. */
    private static CommandScope volumes(List<String> names, String text) {
        String first = names.isEmpty() ? "" : names.getFirst();
        return new CommandScope(
                Role.VOLUMES, names, text.replace("%s", "volume " + first + more(names.size())));
    }

    /** A token that covers a key's prefix covers every volume that the key can open. */
    private static CommandScope hostKey(String prefix) {
        return new CommandScope(
                Role.VOLUMES, List.of(prefix), "the key of an NVMe host was changed");
    }

    private static String more(int count) {
        return count > 1 ? " and " + (count - 1) + " more" : "";
    }

    private static CommandScope volume(TablesView tables, VolumeId id, String text) {
        return volumes(List.of(Views.name(tables, id)), text);
    }

    private static CommandScope job(TablesView tables, long id, String text) {
        return volumes(names(tables, tables.jobs().get(id).map(JobRow::volumes)), text);
    }

    private static List<String> names(TablesView tables, Optional<List<VolumeId>> volumes) {
        return volumes.map(ids -> ids.stream().map(id -> Views.name(tables, id)).toList())
                .orElse(UNKNOWN);
    }

    private static CommandScope export(String name, String change) {
        Optional<SnapshotName> snapshot = SnapshotName.of(name);
        return new CommandScope(
                Role.VOLUMES,
                List.of(snapshot.map(SnapshotName::volume).orElse(name)),
                (snapshot.isPresent() ? "snapshot " : "volume ") + name + " " + change);
    }

    private static String published(Command.PublishVolume c) {
        if (c.only()) {
            return "was published only to " + c.node();
        }
        return "was published to "
                + c.node()
                + c.requireAuthentication()
                        .map(required ->
                                required
                                        ? ", which must authenticate"
                                        : ", without requiring authentication")
                        .orElse("");
    }

    private static CommandScope snapshots(List<Command.WantedSnapshot> wanted) {
        String first =
                wanted.stream().findFirst().map(one -> one.volume() + "@" + one.name()).orElse("");
        return new CommandScope(
                Role.VOLUMES,
                wanted.stream().map(Command.WantedSnapshot::volume).toList(),
                "snapshot "
                        + first
                        + more(wanted.size())
                        + (wanted.size() > 1 ? " were" : " was")
                        + " requested");
    }

    /**
     * Adds the volumes of the schedules or jobs that share a volume with the command. The command
     * would change such a schedule, or be refused with a message that lists its volumes.
     */
    private CommandScope and(TablesView tables, Stream<List<VolumeId>> groups) {
        Stream<String> others = groups.flatMap(List::stream).map(id -> Views.name(tables, id));
        return new CommandScope(role, Stream.concat(names.stream(), others).toList(), text);
    }

    /** A deleted volume has left its schedules, but may have kept their snapshots. */
    private static List<VolumeId> losingSnapshots(TablesView tables, Command.RemoveSchedule c) {
        if (!c.snapshots()) {
            return List.of();
        }
        return Views.findSnapshots(tables, row -> row.schedule() == c.schedule() && !row.deleted())
                .stream()
                .map(SnapshotRow::volume)
                .distinct()
                .filter(volume -> !DeletionRule.hidesSnapshots(tables, volume))
                .toList();
    }

    /** The prefix must cover the group's name and all its volumes. */
    private static CommandScope group(TablesView tables, String name, String change) {
        return new CommandScope(
                        Role.VOLUMES, List.of(name), "replication group " + name + " " + change)
                .and(
                        tables,
                        tables
                                .table(Schema.REPLICATIONS)
                                .get(name)
                                .map(ReplicationRow::volumes)
                                .stream());
    }

    private static CommandScope remote(String name) {
        return new CommandScope(Role.REPLICATION, List.of(RemoteRow.tokenPrefix(name)), "");
    }

    private static CommandScope operator(String text) {
        return new CommandScope(Role.OPERATOR, List.of(), text);
    }

    private static CommandScope admin(String text) {
        return new CommandScope(Role.ADMIN, List.of(), text);
    }

    private static String drain(boolean draining) {
        return draining ? " is being drained" : " may hold mirrors again";
    }

    private static String device(TablesView tables, ServerId server, DeviceId id) {
        return "device %s of %s"
                .formatted(
                        tables.devices().get(id).map(DeviceRow::path).orElse(id.toString()),
                        server);
    }
}
