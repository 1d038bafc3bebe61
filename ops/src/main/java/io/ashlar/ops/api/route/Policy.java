package io.ashlar.ops.api.route;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A volume's settings, with one optional field for each {@link VolumeSetting}. */
public record Policy(Map<String, Object> fields) {

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public Policy {}

    /** Returns the settings that a request gives. */
    public static VolumeSettings given(Optional<Policy> policy) {
        return policy.map(Policy::settings).orElse(VolumeSettings.NONE);
    }

    /** The same for a request that also has a separate field for compression. */
    public static VolumeSettings given(Optional<Policy> policy, Optional<String> compression) {
        VolumeSettings given = given(policy);
        return compression.map(value -> given.with(VolumeSetting.COMPRESSION, value)).orElse(given);
    }

    public VolumeSettings settings() {
        return VolumeSettings.parse(fields);
    }

    /**
     * The order is that of the declarations, because the fingerprint of a request depends on it.
     */
    @JsonValue
    ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (VolumeSetting setting : VolumeSetting.values()) {
            Optional.ofNullable(fields.get(setting.key()))
                    .ifPresent(value -> json.putPOJO(setting.key(), value));
        }
        return json;
    }
}
