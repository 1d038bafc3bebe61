package io.ashlar.ops.kubernetes;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.Ref;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The Kubernetes API in memory. It has no controllers, and deletes an object at once. */
public final class MemoryApi implements Api {

    /** Runs before and after each change, so that it can fail the request or lose its reply. */
    public Runnable fault = () -> {};

    public Consumer<Ref> beforeDelete = _ -> {};

    private final Map<Ref, ObjectNode> objects = new LinkedHashMap<>();
    private long version;

    /**
     * Fails the given step of the coming changes, and all later ones, as if the caller had died.
     */
    public AtomicInteger failFrom(int step) {
        AtomicInteger left = new AtomicInteger(step);
        fault =
                () -> {
                    if (left.decrementAndGet() < 0) {
                        throw new StorageException(ErrorCode.UNAVAILABLE, "the process has died");
                    }
                };
        return left;
    }

    /** Creates an object, or replaces fields of one, from JSON with single quotes. */
    public synchronized ObjectNode put(Ref name, String json) {
        ObjectNode object =
                objects.computeIfAbsent(name, _ -> stamp(name.newObject(), "uid-" + ++version));
        Json.MAPPER.readerForUpdating(object).readValue(json.replace('\'', '"'));
        return stamp(object, Metadata.uid(object)).deepCopy();
    }

    public synchronized void remove(Ref name) {
        objects.remove(name);
    }

    public synchronized List<Ref> all() {
        return List.copyOf(objects.keySet());
    }

    /** The reasons and messages of the events of the objects with this name. */
    public List<String> events(String name) {
        return list(Kind.EVENT, "", Map.of())
                .filter(event -> event.at("/involvedObject/name").asString().equals(name))
                .map(event ->
                        event.path("reason").asString() + ": " + event.path("message").asString())
                .toList();
    }

    private ObjectNode stamp(ObjectNode object, String uid) {
        object.withObject("/metadata").put("uid", uid).put("resourceVersion", ++version);
        return object;
    }

    @Override
    public synchronized Optional<ObjectNode> get(Ref object) {
        return Optional.ofNullable(objects.get(object)).map(ObjectNode::deepCopy);
    }

    @Override
    public synchronized Stream<ObjectNode> list(
            Kind kind, String namespace, Map<String, String> selectors) {
        return all().stream()
                .filter(name ->
                        name.kind() == kind
                                && (namespace.isEmpty() || name.namespace().equals(namespace)))
                .flatMap(name -> get(name).stream())
                .filter(object -> matches(object, selectors))
                .toList()
                .stream();
    }

    private static boolean matches(JsonNode object, Map<String, String> selectors) {
        String label = selectors.get("labelSelector");
        return (label == null || !Metadata.label(object, label).isEmpty())
                && Stream.ofNullable(selectors.get("fieldSelector"))
                        .flatMap(all -> Stream.of(all.split(",", -1)))
                        .map(field -> field.split("=", 2))
                        .allMatch(field ->
                                object.at("/" + field[0].replace('.', '/'))
                                        .asString()
                                        .equals(field[1]));
    }

    @Override
    public synchronized ObjectNode create(Kind kind, ObjectNode object) {
        if (objects.containsKey(kind.of(object))) {
            throw new StorageException(ErrorCode.CONFLICT, "it exists");
        }
        ObjectNode created = stamp(object.deepCopy(), "uid-" + ++version);
        if (kind == Kind.SERVICE && created.at("/spec/clusterIP").asString().isEmpty()) {
            created.withObject("/spec").put("clusterIP", "10.96.0." + version % 250);
        }
        return store(kind, created);
    }

    @Override
    public synchronized ObjectNode update(Kind kind, ObjectNode object) {
        ObjectNode next = object.deepCopy();
        next.set("status", unchanged(kind, object).withObject("/status"));
        return store(kind, stamp(next, Metadata.uid(next)));
    }

    @Override
    public synchronized void updateStatus(Kind kind, ObjectNode object) {
        ObjectNode next = unchanged(kind, object).set("status", object.path("status").deepCopy());
        store(kind, stamp(next, Metadata.uid(next)));
    }

    private ObjectNode unchanged(Kind kind, ObjectNode read) {
        return get(kind.of(read))
                .filter(now ->
                        now.at("/metadata/resourceVersion")
                                .equals(read.at("/metadata/resourceVersion")))
                .orElseThrow(() -> new StorageException(ErrorCode.CONFLICT, "it has changed"));
    }

    private ObjectNode store(Kind kind, ObjectNode object) {
        fault.run();
        objects.put(kind.of(object), object);
        fault.run();
        return object.deepCopy();
    }

    @Override
    public synchronized void delete(Ref object, String uid, boolean force) {
        fault.run();
        if (get(object).filter(found -> Metadata.uid(found).equals(uid)).isPresent()) {
            beforeDelete.accept(object);
            objects.remove(object);
        }
        fault.run();
    }
}
