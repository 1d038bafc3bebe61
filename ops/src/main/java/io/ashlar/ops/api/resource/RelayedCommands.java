package io.ashlar.ops.api.resource;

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
import io.ashlar.ops.volume.ClientReconnect;
import io.ashlar.ops.volume.VolumeDeletion;
import io.ashlar.ops.volume.VolumeHandover;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata commands that the command line may send with a token.
 *
 * <p>The metadata group checks the role, the prefix and the quotas, but trusts the fields that the
 * public routes fill in themselves: times, request ids, keys, paths and reserved labels. This class
 * replaces or checks those. The steps of jobs are not listed, although the group accepts them.
 *
 * @param group submits on behalf of the call's token
 */
record RelayedCommands(Call call, TokenClient group, ApiSettings settings) {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedCommands.class);

    /** Submits a command of a token that may change volumes. */
    Answer submit(Command command) {
        return switch (command) {
            case Command.IfMatch c -> conditional(c);
            case Command.DeleteVolume c -> new VolumeDeletion(group, group::tls).run(c, LOG::warn);
            // The command line sends this after each new schedule, whatever the token's role.
            case Command.ProtectJob _ -> isAdmin() ? group.submit(command) : new Answer.Done();
            default -> group.submit(checked(command));
        };
    }

    private Command checked(Command command) {
        return switch (command) {
            case Command.GrowVolume _,
                    Command.FlattenVolume _,
                    Command.RenameVolume _,
                    Command.ChangeSettings _,
                    Command.UndeleteVolume _,
                    Command.PublishVolume _,
                    Command.UnpublishVolume _,
                    Command.LabelSnapshot _,
                    Command.DeleteSnapshot _,
                    Command.RemoveSchedule _,
                    Command.CancelOperation _ ->
                    command;
            case Command.CreateVolume c -> creation(c);
            case Command.CloneSnapshot c -> cloning(c);
            case Command.ConfigureVolume c -> policyChange(c);
            case Command.SetLabels c -> labelChange(c);
            case Command.PurgeVolume c ->
                    new Command.PurgeVolume(c.volume(), c.deletedMillis(), "");
            case Command.PlanSnapshots c ->
                    new Command.PlanSnapshots(
                            own(c.request()), c.snapshots(), System.currentTimeMillis(), true);
            case Command.SetSchedule c ->
                    new Command.SetSchedule(
                            c.volumes(),
                            c.settings().withBackup(this::task),
                            System.currentTimeMillis());
            case Command.RequestJob c -> onOfferedStore(c.job(), c);
            case Command.RequestDrill c -> onOfferedStore(c.job(), c);
            case Command.RemoveJob c -> isAdmin() ? c : onOfferedStore(c.job(), c);
            case Command.SetSelector c -> {
                Access.CHANGE_CLUSTER.check(call.token());
                yield new Command.SetSelector(c.labels(), c.settings().withBackup(this::task));
            }
            case Command.DrainServer _,
                    Command.DrainDevice _,
                    Command.EnterMaintenance _,
                    Command.ExitMaintenance _ -> {
                Access.OPERATE.check(call.token());
                yield command;
            }
            case Command.RecordAction c
                    when Set.of(VolumeHandover.ACTION, ClientReconnect.ACTION)
                            .contains(c.action()) ->
                    new Command.RecordAction(
                            c.action(), call.volume(c.subject()), "", Optional.empty());
            case Command.RemoveSelector _, Command.ApplySelectors _, Command.FinalizeUpgrade _ -> {
                Access.CHANGE_CLUSTER.check(call.token());
                yield command;
            }
            default -> throw Access.refusal("the request " + command.getClass().getSimpleName());
        };
    }

    private boolean isAdmin() {
        return call.token().role() == Role.ADMIN;
    }

    private Answer conditional(Command.IfMatch c) {
        if (c.command() instanceof Command.IfMatch) {
            throw Access.refusal("nested conditions");
        }
        Precondition condition = new Precondition(call.volume(c.volume()), c.tags());
        return new RelayedCommands(call, call.clusterIf(condition), settings).submit(c.command());
    }

    /** Request ids are shared by the whole cluster, so a token must not choose them. */
    private UUID own(UUID request) {
        return UUID.nameUUIDFromBytes(
                ("token " + call.token().id() + " " + request).getBytes(UTF_8));
    }

    private Command.CreateVolume creation(Command.CreateVolume c) {
        if (c.policy().key().isPresent()) {
            throw Access.refusal("an encryption key");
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
            throw Access.refusal("an encryption key");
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
            throw Access.refusal("a key file");
        }
        return settings.offered(call).named(wanted.store()).task(wanted.keep());
    }

    private Command onOfferedStore(long schedule, Command command) {
        ScheduleRoutes.checkStore(call, settings, schedule);
        return command;
    }
}
