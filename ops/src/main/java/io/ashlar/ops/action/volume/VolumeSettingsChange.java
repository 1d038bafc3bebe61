package io.ashlar.ops.action.volume;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSetting.Storage;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.CoordinatorRefresh;
import java.util.List;
import java.util.Set;

/**
 * Changes any number of a volume's settings, or none. It waits until the coordinator applies a new
 * policy.
 */
public final class VolumeSettingsChange {

    private final MetadataClient metadata;
    private final MetadataClient conditional;
    private final String volume;

    public VolumeSettingsChange(MetadataClient metadata, String volume) {
        this(metadata, metadata, volume);
    }

    /** Sends the first change through {@code conditional}, which may add a precondition. */
    public VolumeSettingsChange(
            MetadataClient metadata, MetadataClient conditional, String volume) {
        this.metadata = metadata;
        this.conditional = conditional;
        this.volume = volume;
    }

    public VolumeView run(VolumeSettings wanted) {
        boolean singleCopy = wanted.get(VolumeSetting.MIN_COPIES).equals(1);
        if (singleCopy
                && metadata.mayIgnoreSettings()
                && wanted.applyTo(metadata.volume(volume).volume().policy()).allowsSingleCopy()
                && metadata.ask(new Query.ShowFeatureLevel(), Answer.Abilities.class).events()
                        < Feature.SINGLE_COPY.peerLevel()) {
            throw singleCopyIgnored();
        }
        if (wanted.has(VolumeSetting.MIRRORS) && metadata.mayIgnoreSettings()) {
            checkLeaderCanDefer(metadata.volume(volume), wanted);
        }
        VolumeView changed = change(wanted);
        // The client of an API token cannot ask for the level, and the leader may have changed.
        if (singleCopy && changed.volume().policy().minCopies() > 1) {
            throw singleCopyIgnored();
        }
        return wanted.in(Storage.POLICY).isEmpty()
                ? changed
                : CoordinatorRefresh.await(metadata, changed);
    }

    /**
     * Under a leader of release 0.3.0, an upgraded coordinator would require two copies at once.
     */
    private void checkLeaderCanDefer(VolumeView view, VolumeSettings wanted) {
        VolumePolicy now = view.volume().policy();
        if (wanted.applyTo(now).raisesDefaultMinCopies(now)
                && view.extents().stream().anyMatch(extent -> extent.current().size() < 2)
                && metadata.ask(new Query.ShowFeatureLevel(), Answer.Abilities.class).events()
                        < Feature.DEFERRED_MIN_COPIES.peerLevel()) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "writes to volume '%s' would wait for its second copy, because the metadata group runs an older version: upgrade its peers, or set --mirrors 2 first, and more when the volume is healthy"
                            .formatted(volume));
        }
    }

    /** Uses a command that earlier versions know, if one is enough. */
    private VolumeView change(VolumeSettings wanted) {
        if (wanted.equals(wanted.in(Storage.POLICY))) {
            return configure(metadata.volume(volume).volume(), wanted);
        }
        if (wanted.equals(wanted.in(Storage.LABEL))) {
            return submit(conditional, labelChange(wanted));
        }
        try {
            return submit(conditional, new Command.ChangeSettings(volume, wanted.toText()));
        } catch (StorageException e) {
            if (e.code() != ErrorCode.WRONG_VERSION) {
                throw e;
            }
            VolumeRow row = metadata.volume(volume).volume();
            VolumeSettings changes =
                    wanted.differingFrom(VolumeSettings.of(row, metadata.storedSettings(row.id())));
            if (!changes.equals(wanted)) {
                return change(changes);
            }
            // The client of an API token cannot send the check that precedes the two steps.
            if (!wanted.in(Storage.TABLE).isEmpty() || !metadata.mayIgnoreSettings()) {
                throw e;
            }
            return inTwoSteps(row, wanted);
        }
    }

    /**
     * For a group of an earlier version. The leader checks the second step before the first is
     * taken.
     */
    private VolumeView inTwoSteps(VolumeRow row, VolumeSettings wanted) {
        Command labels = labelChange(wanted);
        try {
            // No ETag matches, so this changes nothing. The command's own refusal takes precedence.
            submit(metadata, new Command.IfMatch(volume, List.of(), labels));
        } catch (StorageException e) {
            if (e.code() != ErrorCode.CONFLICT) {
                throw e;
            }
        }
        VolumePolicy stored = configure(row, wanted).volume().policy();
        try {
            return submit(metadata, labels);
        } catch (StorageException e) {
            try {
                undo(row, stored);
            } catch (StorageException failed) {
                e.addSuppressed(failed);
                throw new StorageException(
                        e.code(), e.getMessage() + "; the other settings were changed", e);
            }
            throw e;
        }
    }

    private Command labelChange(VolumeSettings wanted) {
        VolumeLabels.requireSupport(metadata, wanted.toLabels());
        return new Command.SetLabels(volume, wanted.toLabels(), Set.of());
    }

    private VolumeView configure(VolumeRow row, VolumeSettings wanted) {
        VolumePolicy next = wanted.applyTo(row.policy());
        VolumeView changed =
                submit(conditional, new Command.ConfigureVolume(row.id(), row.policy(), next));
        VolumePolicy stored = changed.volume().policy();
        if (metadata.mayIgnoreSettings() && !stored.sameMirrorRules(next)) {
            // An earlier version has applied only the settings that it knows.
            undo(row, stored);
            throw rulesIgnored();
        }
        return changed;
    }

    private void undo(VolumeRow before, VolumePolicy stored) {
        submit(metadata, new Command.ConfigureVolume(before.id(), stored, before.policy()));
    }

    private static VolumeView submit(MetadataClient client, Command command) {
        return client.submit(command, Answer.Volume.class).view();
    }

    static StorageException singleCopyIgnored() {
        return new StorageException(
                ErrorCode.WRONG_VERSION,
                "the metadata group runs a version that cannot store --min-copies 1 for three or more mirrors: upgrade its peers, or use --mirrors 2");
    }

    static StorageException rulesIgnored() {
        return new StorageException(
                ErrorCode.WRONG_VERSION,
                "the metadata group runs a version without device classes, strict zones and a minimum number of copies: upgrade it");
    }
}
