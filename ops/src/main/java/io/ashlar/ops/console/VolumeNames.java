package io.ashlar.ops.console;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Looks up the names of a few volumes, without listing all of them. */
final class VolumeNames {

    /** The cost of one lookup, as a number of rows of a list. */
    static final int COST = 200;

    private VolumeNames() {}

    /** Sends one query for each distinct id. Volumes that no longer exist are left out. */
    static Map<VolumeId, String> of(MetadataClient metadata, List<VolumeId> ids) {
        Map<VolumeId, String> names = new HashMap<>();
        for (VolumeId id : ids.stream().distinct().toList()) {
            if (metadata.ask(new Query.ReadVolume(id)) instanceof Answer.Volume(var view)) {
                names.put(id, view.volume().name());
            }
        }
        return names;
    }
}
