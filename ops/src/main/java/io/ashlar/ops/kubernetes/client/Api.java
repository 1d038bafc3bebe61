package io.ashlar.ops.kubernetes.client;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The Kubernetes API. Thread-safe. A failure is a {@code StorageException}, with the code {@code
 * UNAVAILABLE} unless a method names another.
 */
public interface Api {

    Optional<ObjectNode> get(Ref object);

    /**
     * Lists objects. The stream requests each page when it gets there.
     *
     * @param namespace empty for all namespaces
     * @param selectors {@code labelSelector}, {@code fieldSelector}, both or neither
     */
    Stream<ObjectNode> list(Kind kind, String namespace, Map<String, String> selectors);

    static Map<String, String> withLabel(String selector) {
        return Map.of("labelSelector", selector);
    }

    static Map<String, String> withField(String selector) {
        return Map.of("fieldSelector", selector);
    }

    /** Returns the stored object. Fails with {@code CONFLICT} if it exists. */
    ObjectNode create(Kind kind, ObjectNode object);

    /**
     * Replaces an object that was read, except for its status, and returns the stored one. Fails
     * with {@code CONFLICT} if it has been changed or deleted since.
     */
    ObjectNode update(Kind kind, ObjectNode object);

    /** Like {@link #update}, but replaces only the status. */
    void updateStatus(Kind kind, ObjectNode object);

    /**
     * Deletes the object with this name and UID, if it exists.
     *
     * @param force whether to remove a pod at once, without waiting for its kubelet
     */
    void delete(Ref object, String uid, boolean force);
}
