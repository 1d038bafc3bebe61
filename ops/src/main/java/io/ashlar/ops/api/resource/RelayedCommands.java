package io.ashlar.ops.api.resource;

import static io.ashlar.ops.api.route.Access.CHANGE_CLUSTER;
import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.SystemLabel;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Policy;
import io.ashlar.ops.api.route.TokenClient;
import io.ashlar.ops.backup.api.ScheduleRoutes;
import io.ashlar.ops.cluster.Precondition;
import io.ashlar.ops.volume.VolumeDeletion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata commands that the command line may send with a token.
 *
 * <p>The metadata group checks the role, the prefix and the quotas, but trusts the fields that the
 * public routes fill in themselves: times, request ids, keys, paths and reserved labels. This class
 * replaces or checks those. The steps of jobs are not listed, although the group accepts them.
 */
final class RelayedCommands {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedCommands.class);

    private final Call call;
    private final TokenClient group;
    private final ApiSettings settings;
    private final RelayRules<Command> rules;

    /** {@code group} submits on behalf of the call's token. */
    RelayedCommands(Call call, TokenClient group, ApiSettings settings) {
        this.call = call;
        this.group = group;
        this.settings = settings;
        this.rules = new RelayRules<>(call.token());
        allowVolumes();
        allowSchedules();
        unchanged(
                CHANGE_CLUSTER,
                List.of(
                        Command.DrainServer.class,
                        Command.DrainDevice.class,
                        Command.FinalizeUpgrade.class,
                        Command.EnterMaintenance.class,
                        Command.ExitMaintenance.class));
    }

    RelayRules<Command> rules() {
        return rules;
    }

    private void allowVolumes() {
        unchanged(
                CHANGE_VOLUMES,
                List.of(
                        Command.GrowVolume.class,
                        Command.FlattenVolume.class,
                        Command.RenameVolume.class,
                        Command.ChangeSettings.class,
                        Command.UndeleteVolume.class,
                        Command.PublishVolume.class,
                        Command.UnpublishVolume.class,
                        Command.LabelSnapshot.class,
                        Command.DeleteSnapshot.class,
                        Command.CancelOperation.class));
        checked(Command.CreateVolume.class, this::creation);
        checked(Command.CloneSnapshot.class, this::cloning);
        checked(Command.ConfigureVolume.class, this::policyChange);
        checked(Command.SetLabels.class, this::labelChange);
        checked(
                Command.PurgeVolume.class,
                c -> new Command.PurgeVolume(c.volume(), c.deletedMillis(), ""));
        checked(
                Command.PlanSnapshots.class,
                c ->
                        new Command.PlanSnapshots(
                                own(c.request()), c.snapshots(), System.currentTimeMillis(), true));
        rules.allow(
                Command.DeleteVolume.class,
                CHANGE_VOLUMES,
                c -> new VolumeDeletion(group, group::tls).run(c, LOG::warn));
        rules.allow(Command.IfMatch.class, CHANGE_VOLUMES, this::conditional);
    }

    private void allowSchedules() {
        unchanged(CHANGE_VOLUMES, List.of(Command.RemoveSchedule.class));
        unchanged(
                CHANGE_CLUSTER,
                List.of(Command.RemoveSelector.class, Command.ApplySelectors.class));

        checked(
                Command.SetSchedule.class,
                c ->
                        new Command.SetSchedule(
                                c.volumes(),
                                c.settings().withBackup(this::task),
                                System.currentTimeMillis()));

        checked(Command.RequestJob.class, c -> onOfferedStore(c.job(), c));
        checked(Command.RequestDrill.class, c -> onOfferedStore(c.job(), c));
        checked(Command.RemoveJob.class, c -> isAdmin() ? c : onOfferedStore(c.job(), c));
        // The command line sends this after each new schedule, whatever the token's role.
        rules.allow(
                Command.ProtectJob.class,
                CHANGE_VOLUMES,
                c -> isAdmin() ? group.submit(c) : new Answer.Done());
        rules.allow(
                Command.SetSelector.class,
                CHANGE_CLUSTER,
                c ->
                        group.submit(
                                new Command.SetSelector(
                                        c.labels(), c.settings().withBackup(this::task))));
    }

    private void unchanged(Access access, List<Class<? extends Command>> types) {
        types.forEach(type -> rules.allow(type, access, group::submit));
    }

    private <C extends Command> void checked(Class<C> type, Function<C, Command> check) {
        rules.allow(type, CHANGE_VOLUMES, command -> group.submit(check.apply(command)));
    }

    private boolean isAdmin() {
        return call.token().role() == Role.ADMIN;
    }

    private Answer conditional(Command.IfMatch c) {
        if (c.command() instanceof Command.IfMatch) {
            throw RelayRules.refusal("nested conditions");
        }
        Precondition condition = new Precondition(call.volume(c.volume()), c.tags());
        return new RelayedCommands(call, call.clusterIf(condition), settings)
                .rules.answer(c.command());
    }

    /** Request ids are shared by the whole cluster, so a token must not choose them. */
    private UUID own(UUID request) {
        return UUID.nameUUIDFromBytes(
                ("token " + call.token().id() + " " + request).getBytes(UTF_8));
    }

    private Command.CreateVolume creation(Command.CreateVolume c) {
        if (c.policy().key().isPresent()) {
            throw RelayRules.refusal("an encryption key");
        }
        return new Command.CreateVolume(
                own(c.request()),
                c.name(),
                c.sizeBytes(),
                c.extentBytes(),
                c.policy(),
                c.blockBytes(),
                labels(c.labels()),
                c.settings());
    }

    /** The metadata group gives a clone its parent's key. */
    private Command.CloneSnapshot cloning(Command.CloneSnapshot c) {
        return new Command.CloneSnapshot(
                own(c.request()),
                c.volume(),
                c.snapshot(),
                c.name(),
                c.sizeBytes(),
                c.policy().withKey(Optional.empty()),
                labels(c.labels()),
                c.settings());
    }

    /** Puts back the volume's key, which answers hide. */
    private Command policyChange(Command.ConfigureVolume c) {
        if (!c.next().key().equals(c.expected().key())) {
            throw RelayRules.refusal("an encryption key");
        }
        Optional<WrappedKey> key =
                call.cluster()
                        .findView(new Query.ReadVolume(c.volume()))
                        .flatMap(view -> view.volume().policy().key());
        return new Command.ConfigureVolume(
                c.volume(), c.expected().withKey(key), c.next().withKey(key));
    }

    private Command labelChange(Command.SetLabels c) {
        call.checkUserLabels(c.remove());
        return new Command.SetLabels(c.volume(), labels(c.set()), c.remove());
    }

    /** Compression is the only setting that travels as a reserved label. */
    private Map<String, String> labels(Map<String, String> given) {
        Map<String, String> labels = new HashMap<>(given);
        Optional<String> compression =
                Optional.ofNullable(labels.remove(SystemLabel.COMPRESSION.key()));
        call.checkUserLabels(labels.keySet());
        labels.putAll(Policy.given(Optional.empty(), compression).toLabels());
        return labels;
    }

    /** A token names a store. A path or key script of its own would be opened by the runners. */
    private BackupTask task(BackupTask wanted) {
        if (!List.of("", StoreReference.toStore(wanted.store())).contains(wanted.keyFile())) {
            throw RelayRules.refusal("a key file");
        }
        return settings.offered(call).named(wanted.store()).task(wanted.keep());
    }

    private Command onOfferedStore(long schedule, Command command) {
        ScheduleRoutes.checkStore(call, settings, schedule);
        return command;
    }
}
