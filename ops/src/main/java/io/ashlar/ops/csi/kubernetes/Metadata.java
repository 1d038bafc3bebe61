package io.ashlar.ops.csi.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;

/** Reads the fields that all Kubernetes objects have. An absent text is empty. */
public final class Metadata {

    /** It ignores unknown fields, because an earlier version may read what a later one stored. */
    public static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private Metadata() {}

    public static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    public static String uid(JsonNode object) {
        return object.at("/metadata/uid").asText();
    }

    public static String label(JsonNode object, String key) {
        return object.at("/metadata/labels").path(key).asText();
    }

    public static String annotation(JsonNode object, String key) {
        return object.at("/metadata/annotations").path(key).asText();
    }

    /** Returns the annotations for changing them. */
    public static ObjectNode annotations(ObjectNode object) {
        return object.withObject("/metadata/annotations");
    }

    /** Returns the labels for changing them. */
    public static ObjectNode labels(ObjectNode object) {
        return object.withObject("/metadata/labels");
    }

    public static boolean isTerminating(JsonNode object) {
        return object.at("/metadata/deletionTimestamp").isTextual();
    }

    /** Parses JSON that the driver has stored in an object. */
    public static <T> T parse(String text, Class<T> type) {
        try {
            return JSON.readValue(text, type);
        } catch (JsonProcessingException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "cannot parse the %s: %s"
                            .formatted(type.getSimpleName(), e.getOriginalMessage()),
                    e);
        }
    }
}
