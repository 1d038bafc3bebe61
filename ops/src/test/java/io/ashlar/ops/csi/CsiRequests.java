package io.ashlar.ops.csi;

import io.ashlar.ops.csi.message.AccessMode;
import io.ashlar.ops.csi.message.Capability;
import io.ashlar.ops.csi.message.ControllerCalls.CreateVolume;
import io.ashlar.ops.csi.message.Volume;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Requests for a raw block volume with one writer. */
public final class CsiRequests {

    public static final Capability BLOCK =
            new Capability(
                    Optional.of(new Capability.Block()),
                    Optional.empty(),
                    Optional.of(new Capability.Access(AccessMode.SINGLE_NODE_WRITER)));

    private CsiRequests() {}

    public static CreateVolume create(
            String name,
            long bytes,
            Map<String, String> parameters,
            Optional<Volume.Source> source) {
        Optional<Volume.Range> size = Optional.of(new Volume.Range(bytes, 0));
        return new CreateVolume(
                name, size, List.of(BLOCK), parameters, source, Optional.empty(), Map.of());
    }
}
