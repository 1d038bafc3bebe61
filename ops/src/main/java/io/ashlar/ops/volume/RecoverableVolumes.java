package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.Times;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Lists, undeletes and purges the deleted volumes that are kept for the undelete period. */
public record RecoverableVolumes(MetadataClient metadata) {

    /** The maximum number of volumes that a message names. */
    private static final int MAX_NAMED = 8;

    /** Reads the cluster's settings. */
    public DeletionSettings settings() {
        return metadata.ask(new Query.ShowDeletion(), Answer.Deletion.class).settings();
    }

    /** Reads one page. */
    public Answer.DeletedVolumes page(String prefix, String after, int limit) {
        return metadata.ask(
                new Query.ListDeletedVolumes(prefix, after, limit), Answer.DeletedVolumes.class);
    }

    /** Lists those whose {@code NAME~ID} has this prefix. */
    public List<RecoverableVolume> list(String prefix) {
        List<RecoverableVolume> all = new ArrayList<>();
        String after = "";
        do {
            Answer.DeletedVolumes page = page(prefix, after, Query.ListDeletedVolumes.MAX_VOLUMES);
            all.addAll(page.volumes());
            after = page.next();
        } while (!after.isEmpty());
        return all;
    }

    /**
     * Finds one by {@code NAME~ID}, or by its name.
     *
     * @throws StorageException {@code NOT_FOUND}, or {@code CONFLICT} if several had the name
     */
    public RecoverableVolume get(String text) {
        List<RecoverableVolume> found =
                VolumeReference.parse(text).isPresent()
                        ? list(text).stream().filter(each -> each.reference().equals(text)).toList()
                        : list(text + "~");
        if (found.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "no deleted volume '%s' is kept for undelete: %s"
                            .formatted(
                                    text,
                                    settings().undeletePeriod().isPresent()
                                            ? "see 'ashlar volume list --deleted' and 'ashlar events'"
                                            : "the undelete period is off, and 'ashlar settings --undelete-period 7d' sets one for later deletions"));
        }
        if (found.size() > 1) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "%s deleted volumes had the name '%s': use %s, or see 'ashlar volume list --deleted'"
                            .formatted(found.size(), text, newest(found)));
        }
        return found.getFirst();
    }

    private static String newest(List<RecoverableVolume> volumes) {
        return volumes.stream()
                .sorted(Comparator.comparingLong(RecoverableVolume::deletedMillis).reversed())
                .limit(MAX_NAMED)
                .map(each ->
                        "%s (deleted at %s)"
                                .formatted(each.reference(), Times.utc(each.deletedMillis())))
                .collect(Collectors.joining(" or "));
    }

    /** Brings a volume back under this name. */
    public VolumeView undelete(RecoverableVolume volume, String name) {
        return metadata.submit(
                        new Command.UndeleteVolume(volume.row().id(), name), Answer.Volume.class)
                .view();
    }

    /**
     * Purges a volume. It succeeds if the volume has expired meanwhile, but not if it was
     * undeleted.
     */
    public void purge(RecoverableVolume volume) {
        VolumeId id = volume.row().id();
        try {
            metadata.submit(
                    new Command.PurgeVolume(id, volume.deletedMillis(), ""), Answer.Done.class);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.NOT_FOUND
                    || metadata.findView(new Query.ReadVolume(id))
                            .filter(view -> !view.volume().deleted())
                            .isPresent()) {
                throw e;
            }
        }
    }
}
