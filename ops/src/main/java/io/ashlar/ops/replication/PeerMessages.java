package io.ashlar.ops.replication;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.Compression;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.ops.cluster.Arguments;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.UUID;

/** The bodies of the requests between clusters, and the form of block data in an answer. */
public final class PeerMessages {
    private static final Compression ZSTD =
            ServiceLoader.load(Compression.class).findFirst().orElseThrow();

    private PeerMessages() {}

    /** See {@link PeerCall}. */
    public record PointRequest(
            String id,
            String cluster,
            String role,
            long lagMillis,
            @JsonPropertyDescription("`status`, `request_point`, `release_point` or `hand_over`.")
                    String action,
            long point,
            long lastBytes,
            long lastMillis,
            long generation) {
        static PointRequest of(PeerCall call) {
            return new PointRequest(
                    call.group().toString(),
                    call.cluster(),
                    call.role().toString(),
                    call.lagMillis(),
                    call.action().name().toLowerCase(Locale.ROOT),
                    call.point(),
                    call.lastBytes(),
                    call.lastMillis(),
                    call.generation());
        }

        public PeerCall toCall() {
            return new PeerCall(
                    uuid(id),
                    uuid(cluster).toString(),
                    ReplicationGroups.parse(GroupRole.class, role),
                    lagMillis,
                    ReplicationGroups.parse(PeerCall.Action.class, action),
                    point,
                    Math.max(0, lastBytes),
                    Math.max(0, lastMillis),
                    generation);
        }
    }

    /** See {@link RemoteCluster#settings}. */
    public record SettingsRequest(String id, long periodSeconds) {}

    /** See {@link PointReader#changes}. */
    public record ChangesRequest(String id, int volume, Optional<String> since, long offset) {}

    /** See {@link PointReader#read}. */
    public record ReadRequest(String id, int volume, List<ChangedRange> ranges) {}

    public static UUID uuid(String text) {
        return Arguments.checked(() -> UUID.fromString(text));
    }

    /**
     * Returns a big-endian CRC32C for each 4 KiB of the data, and then the data as a zstd frame.
     */
    public static byte[] encode(byte[] data) {
        byte[] checksums = checksums(data);
        ByteBuffer frame = ZSTD.compress(data);
        return ByteBuffer.allocate(checksums.length + frame.remaining())
                .put(checksums)
                .put(frame)
                .array();
    }

    static byte[] decode(byte[] encoded, int length) {
        int frameAt = Math.ceilDiv(length, Blocks.SIZE) * Integer.BYTES;
        try {
            byte[] data = ZSTD.decompress(ByteBuffer.wrap(encoded).position(frameAt), length);
            if (Arrays.equals(checksums(data), Arrays.copyOf(encoded, frameAt))) {
                return data;
            }
        } catch (IllegalArgumentException _) {
            // The frame is truncated or damaged.
        }
        throw new StorageException(
                ErrorCode.CORRUPT,
                "data from the remote arrived damaged or truncated, and was not written");
    }

    private static byte[] checksums(byte[] data) {
        ByteBuffer checksums =
                ByteBuffer.allocate(Math.ceilDiv(data.length, Blocks.SIZE) * Integer.BYTES);
        for (int at = 0; at < data.length; at += Blocks.SIZE) {
            checksums.putInt(Checksum.of(data, at, Math.min(Blocks.SIZE, data.length - at)));
        }
        return checksums.array();
    }
}
