package io.ashlar.ops.kubernetes.claim;

import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.Events;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.PersistentVolumes;
import io.ashlar.ops.kubernetes.client.Ref;
import io.ashlar.ops.kubernetes.service.Names;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Reads claims and their volumes from the Kubernetes API. */
public final class KubernetesApi implements Kubernetes {

    private final Api api;

    public KubernetesApi(Api api) {
        this.api = api;
    }

    @Override
    public Optional<Claim> claim(ClaimName name) {
        return api.get(ref(name)).map(found -> claim(name, found));
    }

    private static Ref ref(ClaimName name) {
        return Kind.CLAIM.named(name.namespace(), name.name());
    }

    private static Claim claim(ClaimName name, JsonNode object) {
        Map<String, String> annotations = new HashMap<>();
        object.at("/metadata/annotations")
                .properties()
                .forEach(each -> annotations.put(each.getKey(), each.getValue().asString("")));
        return new Claim(
                name,
                Metadata.uid(object),
                object.at("/spec/storageClassName").asString(""),
                annotations,
                object.at("/metadata/ownerReferences").findValuesAsString("kind"));
    }

    @Override
    public Map<String, Binding> bindings() {
        Map<String, Binding> bindings = new HashMap<>();
        api.forEach(
                Kind.PERSISTENT_VOLUME,
                "",
                Map.of(),
                volume -> {
                    Optional<String> handle =
                            PersistentVolumes.handle(volume).filter(id -> !Names.isOfNfsServer(id));
                    if (handle.isPresent()) {
                        bindingOf(volume)
                                .ifPresent(binding ->
                                        bindings.merge(
                                                handle.get(), binding, KubernetesApi::preferBound));
                    }
                });
        return bindings;
    }

    private static Binding preferBound(Binding first, Binding second) {
        return first.releasedAt().isEmpty() ? first : second;
    }

    private static Optional<Binding> bindingOf(JsonNode volume) {
        Claim claim = claimOf(volume.path("spec"));
        String phase = volume.at("/status/phase").asString("");
        String since = volume.at("/status/lastPhaseTransitionTime").asString("");
        if (phase.equals("Bound")) {
            return Optional.of(new Binding(claim, Optional.empty()));
        }
        boolean retained =
                phase.equals("Released")
                        && volume.at("/spec/persistentVolumeReclaimPolicy")
                                .asString("")
                                .equals("Retain");
        return retained && !since.isEmpty()
                ? Optional.of(new Binding(claim, Optional.of(Instant.parse(since))))
                : Optional.empty();
    }

    private static Claim claimOf(JsonNode volumeSpec) {
        JsonNode claim = volumeSpec.path("claimRef");
        return new Claim(
                new ClaimName(
                        claim.path("namespace").asString(""), claim.path("name").asString("")),
                claim.path("uid").asString(""),
                volumeSpec.path("storageClassName").asString(""),
                Map.of(),
                List.of());
    }

    @Override
    public void warn(Claim claim, String reason, String message) {
        Events.warn(api, ref(claim.name()), claim.uid(), reason, message);
    }
}
