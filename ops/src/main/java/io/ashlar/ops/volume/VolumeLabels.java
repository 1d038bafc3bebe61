package io.ashlar.ops.volume;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.model.SystemLabel;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Changes the labels of volumes, and finds volumes by them. */
public record VolumeLabels(MetadataClient metadata) {

    /**
     * Sets some labels and removes others, atomically. A system label may be named only if it stays
     * as it is.
     */
    public VolumeView run(String volume, Map<String, String> set, Set<String> remove) {
        Map<String, String> toSet = new HashMap<>(set);
        Set<String> toRemove = new HashSet<>(remove);
        for (SystemLabel label :
                SystemLabel.among(Stream.concat(set.keySet().stream(), remove.stream()).toList())) {
            String current = metadata.volume(volume).volume().labels().get(label.key());
            if (!Objects.equals(toSet.remove(label.key()), current)
                    || (toRemove.remove(label.key()) && current != null)) {
                throw label.refusal();
            }
        }
        return metadata.submit(new Command.SetLabels(volume, toSet, toRemove), Answer.Volume.class)
                .view();
    }

    /** Returns a reader that lists only the volumes that have all these labels. */
    public VolumePages having(Map<String, String> labels) {
        return new VolumePages(query -> having(labels, metadata.ask(query, Answer.Volumes.class)));
    }

    private static Answer.Volumes having(Map<String, String> labels, Answer.Volumes page) {
        List<VolumeRow> volumes = new ArrayList<>();
        List<VolumeHealth> health = new ArrayList<>();
        for (int i = 0; i < page.volumes().size(); i++) {
            VolumeRow volume = page.volumes().get(i);
            if (volume.labels().entrySet().containsAll(labels.entrySet())) {
                volumes.add(volume);
                page.healthOf(i).ifPresent(health::add);
            }
        }
        return new Answer.Volumes(volumes, health, page.next());
    }
}
