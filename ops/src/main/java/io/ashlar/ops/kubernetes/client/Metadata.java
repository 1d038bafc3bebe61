package io.ashlar.ops.kubernetes.client;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.json.Json;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the fields that all Kubernetes objects have. An absent text is empty. */
public final class Metadata {

    private Metadata() {}

    public static String name(JsonNode object) {
        return object.at("/metadata/name").asString("");
    }

    public static String uid(JsonNode object) {
        return object.at("/metadata/uid").asString("");
    }

    public static String label(JsonNode object, String key) {
        return object.at("/metadata/labels").path(key).asString("");
    }

    public static String annotation(JsonNode object, String key) {
        return object.at("/metadata/annotations").path(key).asString("");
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
        return object.at("/metadata/deletionTimestamp").isString();
    }

    /** Parses JSON that the driver has stored in an object. */
    public static <T> T parse(String text, Class<T> type) {
        try {
            return Json.MAPPER.readValue(text, type);
        } catch (JacksonException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "cannot parse the %s: %s"
                            .formatted(type.getSimpleName(), e.getOriginalMessage()),
                    e);
        }
    }
}
