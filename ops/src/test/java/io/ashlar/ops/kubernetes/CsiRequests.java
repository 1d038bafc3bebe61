package io.ashlar.ops.kubernetes;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import csi.v1.Csi.CapacityRange;
import csi.v1.Csi.CreateVolumeRequest;
import csi.v1.Csi.VolumeCapability;
import csi.v1.Csi.VolumeCapability.AccessMode.Mode;
import csi.v1.Csi.VolumeCapability.BlockVolume;
import csi.v1.Csi.VolumeCapability.MountVolume;
import csi.v1.Csi.VolumeContentSource;
import io.ashlar.ops.kubernetes.service.Methods;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the common parts of CSI requests, and parses responses. */
public final class CsiRequests {

    /** A raw block volume with one writer. */
    public static final VolumeCapability BLOCK = block(Mode.SINGLE_NODE_WRITER);

    private CsiRequests() {}

    public static VolumeCapability block(Mode mode) {
        return withMode(mode).setBlock(BlockVolume.getDefaultInstance()).build();
    }

    public static VolumeCapability mounted(Mode mode, String type) {
        return withMode(mode).setMount(MountVolume.newBuilder().setFsType(type)).build();
    }

    public static VolumeCapability.Builder withMode(Mode mode) {
        return VolumeCapability.newBuilder()
                .setAccessMode(VolumeCapability.AccessMode.newBuilder().setMode(mode));
    }

    public static VolumeContentSource ofVolume(String id) {
        return VolumeContentSource.newBuilder()
                .setVolume(VolumeContentSource.VolumeSource.newBuilder().setVolumeId(id))
                .build();
    }

    public static VolumeContentSource ofSnapshot(String id) {
        return VolumeContentSource.newBuilder()
                .setSnapshot(VolumeContentSource.SnapshotSource.newBuilder().setSnapshotId(id))
                .build();
    }

    /** A request for a {@link #BLOCK} volume. */
    public static CreateVolumeRequest create(
            String name,
            long bytes,
            Map<String, String> parameters,
            Optional<VolumeContentSource> source) {
        var request =
                CreateVolumeRequest.newBuilder()
                        .setName(name)
                        .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(bytes))
                        .addVolumeCapabilities(BLOCK)
                        .putAllParameters(parameters);
        source.ifPresent(request::setVolumeContentSource);
        return request.build();
    }

    public static <A> A parse(Parser<A> type, byte[] response) {
        try {
            return type.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Makes a call that has one response. */
    public static byte[] call(Methods methods, String method, byte[] request) {
        List<byte[]> responses = new ArrayList<>();
        methods.stream(method, request, responses::add);
        return responses.getFirst();
    }
}
