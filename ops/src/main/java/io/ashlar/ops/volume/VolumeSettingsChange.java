package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSetting.Storage;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.CoordinatorRefresh;
import java.util.Set;

/**
 * Changes any number of a volume's settings, or none. It waits until the coordinator applies a new
 * policy.
 */
public record VolumeSettingsChange(MetadataClient metadata, String volume) {

    public VolumeView run(VolumeSettings wanted) {
        boolean singleCopy = wanted.get(VolumeSetting.MIN_COPIES).equals(1);
        if (singleCopy
                && wanted.applyTo(metadata.volume(volume).volume().policy()).allowsSingleCopy()) {
            checkLeaderStoresSingleCopy(metadata);
        }
        if (wanted.has(VolumeSetting.MIRRORS) && metadata.mayIgnoreSettings()) {
            checkLeaderCanDefer(metadata.volume(volume), wanted);
        }
        VolumeView changed = metadata.submit(command(wanted), Answer.Volume.class).view();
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
                && metadata.ask(new Query.ShowVersions(), Answer.Versions.class).level()
                        < ClusterVersion.V0_4_0.level()) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "writes to volume '%s' would wait for its second copy, because the metadata group runs an older version: upgrade its peers, or set --mirrors 2 first, and more when the volume is healthy"
                            .formatted(volume));
        }
    }

    private Command command(VolumeSettings wanted) {
        if (wanted.equals(wanted.in(Storage.POLICY))) {
            VolumeRow row = metadata.volume(volume).volume();
            return new Command.ConfigureVolume(
                    row.id(), row.policy(), wanted.applyTo(row.policy()));
        }
        return wanted.equals(wanted.in(Storage.LABEL))
                ? new Command.SetLabels(volume, wanted.toLabels(), Set.of())
                : new Command.ChangeSettings(volume, wanted.toText());
    }

    /** A leader of release 0.3.0 would ignore the setting. */
    static void checkLeaderStoresSingleCopy(MetadataClient metadata) {
        if (metadata.mayIgnoreSettings()
                && metadata.ask(new Query.ShowVersions(), Answer.Versions.class).level()
                        < ClusterVersion.V0_4_0.level()) {
            throw singleCopyIgnored();
        }
    }

    private static StorageException singleCopyIgnored() {
        return new StorageException(
                ErrorCode.WRONG_VERSION,
                "the metadata group runs a version that cannot store --min-copies 1 for three or more mirrors: upgrade its peers, or use --mirrors 2");
    }
}
