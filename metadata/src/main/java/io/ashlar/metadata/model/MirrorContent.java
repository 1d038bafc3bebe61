package io.ashlar.metadata.model;

import java.util.Optional;

/**
 * What a device holds of a mirror. An override needs this, because the tables may have changed
 * since the mirror was last in sync, or since the image from which its device was restored.
 */
public enum MirrorContent {

    /** Every block has content that the extent once had. */
    COMPLETE,

    /**
     * Complete, but only together with the parent snapshot or external source from which the mirror
     * inherits blocks.
     */
    INHERITING,

    /** The mirror's first copy has not finished. */
    PARTIAL,

    /** The mirror is not on the device. */
    MISSING;

    /**
     * Says why an extent of the volume would lack blocks if a mirror with this content were
     * promoted. Returns empty if the extent would only return to older content.
     */
    public Optional<String> defect(VolumeRow volume) {
        return switch (this) {
            case COMPLETE -> Optional.empty();
            // A deleted volume serves only snapshots, and each of those names its own parent.
            case INHERITING ->
                    volume.origin().isPresent() || volume.deleted()
                            ? Optional.empty()
                            : Optional.of(
                                    "is from before the volume was flattened or had copied its source, and lacks the blocks that it inherited");
            case PARTIAL -> Optional.of("was never copied completely");
            case MISSING -> Optional.of("does not exist on its device");
        };
    }
}
