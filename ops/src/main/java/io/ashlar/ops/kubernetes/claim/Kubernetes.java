package io.ashlar.ops.kubernetes.claim;

import io.ashlar.ops.backup.ClaimName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the controller needs from the Kubernetes API, because CSI calls do not carry it.
 * Thread-safe. A failure is a {@code StorageException} with the code {@code UNAVAILABLE}.
 */
public interface Kubernetes {

    /**
     * A PersistentVolumeClaim.
     *
     * @param storageClass empty if it has none
     */
    record Claim(
            ClaimName name,
            String uid,
            String storageClass,
            Map<String, String> annotations,
            List<String> ownerKinds) {}

    /**
     * Returns the claim for which the provisioner creates this volume. Empty if it was deleted,
     * even if a new claim has its name.
     */
    default Optional<Claim> claimOf(String volume, ClaimName name) {
        return claim(name).filter(claim -> volume.endsWith(claim.uid()));
    }

    Optional<Claim> claim(ClaimName name);

    /**
     * The claim of a PersistentVolume, without its annotations.
     *
     * @param releasedAt present if the claim was deleted, and the volume is retained
     */
    record Binding(Claim claim, Optional<Instant> releasedAt) {}

    /**
     * Returns the bindings of this driver's volumes, by volume. Kubernetes before 1.29 does not say
     * when it has released a volume, so those are left out.
     */
    Map<String, Binding> bindings();

    /** Adds a warning to the events of a claim. */
    void warn(Claim claim, String reason, String message);
}
