package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the volume that an operator means, for the commands that also work on the mirrors of a
 * deleted volume. The first of these rules that applies decides:
 *
 * <ol>
 *   <li>{@code NAME~ID} is the volume with that id and name ({@link VolumeReference}).
 *   <li>A name is the volume that has it.
 *   <li>Otherwise it is the deleted volume that had it, if there is only one.
 * </ol>
 */
public record VolumeLookup(MetadataClient metadata) {

    /**
     * Returns the volume.
     *
     * @throws StorageException {@code NOT_FOUND} if there is none, or {@code CONFLICT} if several
     *     deleted volumes had the name
     */
    public VolumeView get(String text) {
        return find(text)
                .orElseThrow(() ->
                        new StorageException(ErrorCode.NOT_FOUND, "no volume '" + text + "'"));
    }

    /** Like {@link #get}, but returns empty if there is no such volume. */
    public Optional<VolumeView> find(String text) {
        Optional<VolumeReference> reference = VolumeReference.parse(text);
        if (reference.isPresent()) {
            return metadata.findView(new Query.ReadVolume(reference.get().id()))
                    .filter(view -> view.volume().name().equals(reference.get().name()));
        }
        return metadata.findView(new Query.ShowVolume(text, /* retained= */ true))
                .or(() -> formerOwner(text));
    }

    /**
     * Reads a volume by its current name. With {@code retained}, or by {@code NAME~ID}, it also
     * finds a deleted volume.
     *
     * @throws StorageException {@code NOT_FOUND}; for a former name, the message names its volume
     */
    public VolumeView named(String name, boolean retained) {
        if (retained || VolumeReference.parse(name).isPresent()) {
            Optional<VolumeView> found = find(name);
            if (found.isPresent()) {
                return found.get();
            }
        }
        VolumeView view =
                metadata.ask(
                                new Query.ShowVolume(name, retained, /* former= */ true),
                                Answer.Volume.class)
                        .view();
        String now = view.volume().name();
        if (!now.equals(name)) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "volume '%s' was renamed to '%s', which reserves the old name for NBD clients; 'ashlar volume rename %s %s --force' frees it"
                            .formatted(name, now, now, now));
        }
        return view;
    }

    /**
     * Lists the volume with this id and its health, if it exists and is among the selected ones.
     */
    public Answer.Volumes withId(VolumeId id, VolumeSelection among) {
        while (true) {
            Optional<VolumeRow> row =
                    metadata.findView(new Query.ReadVolume(id))
                            .map(VolumeView::volume)
                            .filter(volume -> volume.live() && !DrillVolume.isName(volume.name()));
            if (row.isEmpty()) {
                return new Answer.Volumes(List.of());
            }
            Answer.Volumes named =
                    metadata.ask(
                            new Query.ListVolumes(true, VolumeSelection.named(row.get().name())),
                            Answer.Volumes.class);
            if (named.names().containsKey(id)) { // otherwise it was renamed in between
                return among.has(named.volumes().getFirst(), named.healthOf(0))
                        ? new Answer.Volumes(named.volumes(), named.health(), "")
                        : new Answer.Volumes(List.of());
            }
        }
    }

    /** Returns the deleted volumes that are kept for clones or for the undelete period. */
    public List<VolumeView> withoutName() {
        return DeletedSnapshots.keptVolumes(metadata).stream()
                .filter(view -> !VolumeReference.hasName(view))
                .toList();
    }

    private Optional<VolumeView> formerOwner(String name) {
        List<VolumeView> found =
                withoutName().stream().filter(view -> view.volume().name().equals(name)).toList();
        if (found.size() > 1) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "several deleted volumes had the name '%s': use %s"
                            .formatted(
                                    name,
                                    found.stream()
                                            .map(VolumeReference::of)
                                            .collect(Collectors.joining(" or "))));
        }
        return found.stream().findFirst();
    }
}
