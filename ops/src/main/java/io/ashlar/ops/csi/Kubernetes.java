package io.ashlar.ops.csi;

import io.ashlar.ops.action.ClaimName;
import java.util.Map;
import java.util.Optional;

/**
 * What the controller needs from the Kubernetes API, because CSI calls do not carry it.
 * Thread-safe. A failure is a {@code StorageException} with the code {@code UNAVAILABLE}.
 */
interface Kubernetes {

    /**
     * A PersistentVolumeClaim.
     *
     * @param storageClass empty if it has none
     */
    record Claim(
            ClaimName name, String uid, String storageClass, Map<String, String> annotations) {}

    /**
     * Returns the claim for which the provisioner creates this volume. Empty if it was deleted,
     * even if a new claim has its name.
     */
    default Optional<Claim> claimOf(String volume, ClaimName name) {
        return claim(name).filter(claim -> volume.endsWith(claim.uid()));
    }

    Optional<Claim> claim(ClaimName name);

    /**
     * Returns the claims that are bound to this driver's volumes, by volume, without annotations.
     */
    Map<String, Claim> boundClaims();

    /** Adds a warning to the events of a claim. */
    void warn(Claim claim, String reason, String message);
}
