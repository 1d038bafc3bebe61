package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.metadata.catalog.rules.IdentityRule;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.RenameRule;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotLabels;
import io.ashlar.metadata.model.SystemLabel;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Validates the commands that change a volume's name, labels or identity, and turns them into log
 * events.
 */
final class NamingPlans {
    /**
     * The names that Kubernetes and the CSI driver generate. A CSI volume id is the volume's name.
     */
    private static final Pattern CSI_NAME =
            Pattern.compile("pvc-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|csi-[0-9a-f]{40}");

    private NamingPlans() {}

    static Plan rename(TablesView tables, LeaderView leader, Command.RenameVolume c) {
        Optional<VolumeId> repeated =
                tables.table(Schema.FORMER_NAMES)
                        .get(c.name())
                        .filter(id -> !c.force() && Views.name(tables, id).equals(c.newName()));
        if (repeated.isPresent()) {
            return new Answered(Views.answer(tables, repeated.get()));
        }
        VolumeRow volume = Views.named(tables, c.name());
        if (c.name().equals(c.newName()) && (!c.force() || volume.formerNames().isEmpty())) {
            return new Answered(Views.answer(tables, volume.id()));
        }
        VolumePlans.checkName("volume", c.newName());
        OperationPlans.checkNoJob(tables, c.name(), leader.clockMillis());
        HostKeyRule.checkMachines(tables, volume.id(), c.newName());
        if (!volume.answersTo(c.newName())) {
            VolumePlans.checkUnused(tables, c.newName());
        }
        if (c.force()
                && ReplicationRule.isBetweenTransfers(tables, volume.id())
                && Views.namedSnapshots(tables, volume.id()).stream()
                        .noneMatch(row -> JobRule.owns(tables, row))) {

            return new Proposed(new Event.ReplicaRenamed(volume.id(), c.name(), c.newName()));
        }
        if (c.force()) {
            checkIdle(tables, volume);

        } else {
            checkMayKeepName(volume, c.newName());
        }
        return new Proposed(new Event.VolumeRenamed(volume.id(), c.name(), c.newName(), c.force()));
    }

    private static void checkIdle(TablesView tables, VolumeRow volume) {
        Optional<String> user = RenameRule.user(tables, volume);
        if (user.isPresent()) {
            throw Refusal.inUse(
                    "the old names of volume '%s' cannot be freed while %s, because a client could reconnect to another volume: wait until that ends, or rename it without --force"
                            .formatted(volume.name(), user.get()));
        }
    }

    private static void checkMayKeepName(VolumeRow volume, String to) {
        if (CSI_NAME.matcher(volume.name()).matches()) {
            throw Refusal.inUse(
                    "volume '%s' was created for Kubernetes, which finds it by this name: delete its PersistentVolume with the reclaim policy Retain, then add --force"
                            .formatted(volume.name()));
        }
        if (RenameRule.formerNames(volume, to).size() > RenameRule.MAX_FORMER_NAMES) {
            throw Refusal.conflict(
                    "volume '%s' has %s former names, which is the maximum: detach its clients, then add --force to free them"
                            .formatted(volume.name(), RenameRule.MAX_FORMER_NAMES));
        }
    }

    static Plan label(TablesView tables, Command.SetLabels c) {
        VolumeRow volume = Views.named(tables, c.volume());
        Map<String, String> next =
                SettingsRule.storedLabels(volume.labels(), checkedLabels(volume.labels(), c));
        checkCompression(c.set(), volume.policy());
        if (SettingsRule.compresses(volume)
                && VolumeCompression.of(next) == VolumeCompression.OFF
                && tables.rewrites().get(volume.id()).isPresent()) {
            throw Refusal.inUse(
                    "volume '%s' is being rewritten, in space that is reserved for compressed data: turn compression off when that has ended, see 'ashlar rewrite list'"
                            .formatted(volume.name()));
        }

        return next.equals(volume.labels())
                ? new Answered(Views.answer(tables, volume.id()))
                : new Proposed(new Event.VolumeLabelled(volume.id(), volume.labels(), next));
    }

    static Plan label(TablesView tables, Command.LabelSnapshot c) {
        SnapshotKey key =
                SnapshotPlans.snapshot(
                                tables,
                                Views.namedOrRetained(tables, c.change().volume()),
                                c.snapshot())
                        .key();
        Map<String, String> before = Views.labels(tables, key);
        Map<String, String> next = checkedLabels(before, c.change());
        return next.equals(before)
                ? Plan.DONE
                : new Proposed(new Event.SnapshotLabelled(before, new SnapshotLabels(key, next)));
    }

    private static Map<String, String> checkedLabels(
            Map<String, String> before, Command.SetLabels c) {
        Map<String, String> next = labelsAfter(before, c);
        checkLabels(c.set());
        checkLimits(next);
        for (String key : c.set().keySet()) {
            if (c.remove().contains(key)) {
                throw Refusal.invalid("label '" + key + "' cannot be both set and removed");
            }
        }
        return next;
    }

    static Map<String, String> labelsAfter(Map<String, String> before, Command.SetLabels c) {
        Map<String, String> next = new TreeMap<>(before);
        next.keySet().removeAll(c.remove());
        next.putAll(c.set());
        return next;
    }

    /** Checks the labels that a user sets. */
    static void checkLabels(Map<String, String> labels) {
        for (SystemLabel label : SystemLabel.among(labels.keySet())) {
            if (label.isSetByEvents()) {
                throw Refusal.invalid(String.valueOf(label.refusal().getMessage()));
            }
        }
        checkLimits(labels);
    }

    /** Checks the setting for compression, if these labels have one. */
    static void checkCompression(Map<String, String> labels, VolumePolicy policy) {
        VolumeCompression wanted = VolumeCompression.of(labels);
        if (!labels.getOrDefault(VolumeCompression.LABEL, wanted.toString())
                .equals(wanted.toString())) {
            throw Refusal.invalid(
                    "the label '" + VolumeCompression.LABEL + "' must be zstd or off");
        }
        if (wanted != VolumeCompression.OFF && policy.key().isPresent()) {
            throw Refusal.invalid(
                    "an encrypted volume cannot be compressed, because devices store only its ciphertext: to have both, put the devices on dm-crypt");
        }
    }

    private static void checkLimits(Map<String, String> labels) {
        try {
            Labels.check(labels);
        } catch (StorageException e) {
            throw new Refusal(e.code(), String.valueOf(e.getMessage()));
        }
    }

    static Plan adopt(TablesView tables, Command.AdoptIdentity c) {
        if (IdentityRule.of(tables, c.row().volume()).equals(c.row().identity())) {
            return Plan.DONE;
        }
        Refusal.throwIfPresent(ErrorCode.IN_USE, IdentityRule.obstacle(tables, c.row()));
        return new Plan.Proposed(new Event.IdentityAdopted(c.row()));
    }
}
