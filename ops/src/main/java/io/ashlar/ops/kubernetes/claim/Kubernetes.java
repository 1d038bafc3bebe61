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

/**
 * What the controller needs from the Kubernetes API, because CSI calls do not carry it.
 * Thread-safe. A failure is a {@code StorageException} with the code {@code UNAVAILABLE}.
 */
public record Kubernetes(Api api) {

    /**
     * A PersistentVolumeClaim.
     *
     * @param storageClass empty if it has none
     */
    public record Claim(
            ClaimName name,
            String uid,
            String storageClass,
            Map<String, String> annotations,
            List<String> ownerKinds) {}

    /**
     * Returns the claim for which the provisioner creates this volume. Empty if it was deleted,
     * even if a new claim has its name.
     */
    Optional<Claim> claimOf(String volume, ClaimName name) {
        return api.get(ref(name))
                .map(found -> claim(name, found))
                .filter(claim -> volume.endsWith(claim.uid()));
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

    /**
     * The claim of a PersistentVolume, without its annotations.
     *
     * @param releasedAt present if the claim was deleted, and the volume is retained
     */
    public record Binding(Claim claim, Optional<Instant> releasedAt) {}

    /**
     * Returns the bindings of this driver's volumes, by volume. Kubernetes before 1.29 does not say
     * when it has released a volume, so those are left out.
     */
    public Map<String, Binding> bindings() {
        Map<String, Binding> bindings = new HashMap<>();
        api.list(Kind.PERSISTENT_VOLUME, "", Map.of())
                .forEach(volume -> {
                    Optional<String> handle =
                            PersistentVolumes.handle(volume).filter(id -> !Names.isOfNfsServer(id));
                    handle.flatMap(_ -> bindingOf(volume))
                            .ifPresent(found ->
                                    bindings.merge(handle.get(), found, Kubernetes::preferBound));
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

    /** Adds a warning to the events of a claim. */
    void warn(Claim claim, String reason, String message) {
        Events.warn(api, ref(claim.name()), claim.uid(), reason, message);
    }
}
