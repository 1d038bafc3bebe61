package io.ashlar.ops.action;

import io.ashlar.common.api.Internal;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Changes the labels of volumes, and finds volumes by them. */
@Internal
public final class VolumeLabels {
    private final MetadataClient metadata;

    public VolumeLabels(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** Sets some labels and removes others, atomically. */
    public VolumeView run(String volume, Map<String, String> set, Set<String> remove) {
        return Answers.volume(metadata.submit(new Command.SetLabels(volume, set, remove)));
    }

    /** Returns a reader that lists only the volumes that have all these labels. */
    public VolumePages having(Map<String, String> labels) {
        return new VolumePages(
                query -> having(labels, Answers.expect(metadata.ask(query), Answer.Volumes.class)));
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
