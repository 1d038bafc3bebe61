package io.ashlar.ops.health;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.volume.Conditions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A volume's rows, with the leader's verdict on its health. */
record ExaminedVolume(VolumeView view, VolumeCondition condition) {

    /** Reads these volumes, and omits those that were deleted in the meantime. */
    static List<ExaminedVolume> ask(MetadataClient metadata, List<VolumeId> ids) {
        Map<VolumeId, VolumeCondition> conditions = Conditions.of(metadata, ids);
        List<ExaminedVolume> volumes = new ArrayList<>();
        for (VolumeId id : ids) {
            VolumeCondition condition = conditions.get(id);
            if (condition != null
                    && metadata.ask(new Query.ReadVolume(id)) instanceof Answer.Volume(var view)) {
                volumes.add(new ExaminedVolume(view, condition));
            }
        }
        return volumes;
    }
}
