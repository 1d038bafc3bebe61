package io.ashlar.ops.csi.message;

import java.util.List;
import java.util.Optional;

/** How a volume is to be used: {@code VolumeCapability}. */
public record Capability(
        @Field(1) Optional<Block> block,
        @Field(2) Optional<Mount> mount,
        @Field(3) Optional<Access> access) {

    /** Access as a raw block device. */
    public record Block() {}

    /** Access as a mounted file system. */
    public record Mount(
            @Field(1) String fsType, @Field(2) List<String> flags, @Field(3) String group) {}

    /** The requested access mode. */
    public record Access(@Field(1) AccessMode mode) {}

    /** The requested access mode. */
    public AccessMode mode() {
        return access.map(Access::mode).orElse(AccessMode.UNKNOWN);
    }
}
