package io.ashlar.ops.kubernetes.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import tools.jackson.databind.node.ObjectNode;

/** The kind and name of an object. The namespace of a cluster-wide object is empty. */
public record Ref(Kind kind, String namespace, String name) {

    public String path() {
        return kind.path(namespace) + "/" + URLEncoder.encode(name, UTF_8);
    }

    /** Returns an object that has only this kind and name. */
    public ObjectNode newObject() {
        ObjectNode object = kind.newObject();
        ObjectNode metadata = object.putObject("metadata").put("name", name);
        if (!namespace.isEmpty()) {
            metadata.put("namespace", namespace);
        }
        return object;
    }

    /** Returns the reference that an event, a volume or an owned object has to this object. */
    public ObjectNode reference(String uid) {
        ObjectNode reference = kind.newObject().put("name", name).put("uid", uid);
        return namespace.isEmpty() ? reference : reference.put("namespace", namespace);
    }

    @Override
    public String toString() {
        return namespace.isEmpty() ? name : namespace + "/" + name;
    }
}
