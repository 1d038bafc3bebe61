package io.ashlar.ops.kubernetes.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.ops.json.Json;
import java.net.URLEncoder;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The kinds of Kubernetes objects that the driver uses. */
public enum Kind {
    CLAIM("v1", "PersistentVolumeClaim"),
    CONFIG_MAP("v1", "ConfigMap"),
    EVENT("v1", "Event"),
    LEASE("coordination.k8s.io/v1", "Lease"),
    NODE("v1", "Node"),
    PERSISTENT_VOLUME("v1", "PersistentVolume"),
    POD("v1", "Pod"),
    SERVICE("v1", "Service"),
    STATEFUL_SET("apps/v1", "StatefulSet"),
    VOLUME_ATTACHMENT("storage.k8s.io/v1", "VolumeAttachment");

    private final String apiVersion;
    private final String title;

    Kind(String apiVersion, String title) {
        this.apiVersion = apiVersion;
        this.title = title;
    }

    /** The path of the objects of this kind, in one namespace or, if it is empty, in all. */
    public String path(String namespace) {
        return (apiVersion.contains("/") ? "/apis/" : "/api/")
                + apiVersion
                + (namespace.isEmpty() ? "" : "/namespaces/" + URLEncoder.encode(namespace, UTF_8))
                + "/"
                + title.toLowerCase(Locale.ROOT)
                + "s";
    }

    /** Names an object of this kind. The namespace of a cluster-wide object is empty. */
    public Ref named(String namespace, String name) {
        return new Ref(this, namespace, name);
    }

    /** Names the object with this content. */
    public Ref of(JsonNode object) {
        return named(object.at("/metadata/namespace").asString(""), Metadata.name(object));
    }

    /** Returns an object that has only {@code apiVersion} and {@code kind}. */
    ObjectNode newObject() {
        return Json.MAPPER.createObjectNode().put("apiVersion", apiVersion).put("kind", title);
    }
}
