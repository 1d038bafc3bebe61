package io.ashlar.dataplane;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;

/** Values that the tests of several packages share. */
public final class TestValues {

    public static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));

    private TestValues() {}

    /** Returns the pseudo-random bytes of a seed. */
    public static byte[] random(long seed, int length) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    public static byte[] filled(int value, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    public static BlockSet blocks(BlockRange... ranges) {
        BlockSet blocks = new BlockSet();
        List.of(ranges).forEach(blocks::add);
        return blocks;
    }

    /** Returns the volume "v" with this one extent, before its first lease. */
    public static VolumeRow volume(ExtentRow extent, long bytes, VolumePolicy policy) {
        return new VolumeRow(
                extent.volume(), "v", bytes, bytes, List.of(extent.id()), policy, Lease.NEVER);
    }

    /** Returns the label of the only extent of a volume "v" of 1 MiB. */
    public static MirrorLabel label(VolumeId volume, long extent) {
        return new MirrorLabel(
                CLUSTER,
                volume,
                "v",
                1 << 20,
                new ExtentId(extent),
                0,
                256,
                Optional.empty(),
                Optional.empty());
    }

    /** Writes a file with the master key "a", and opens it. */
    public static MasterKeys masterKeys(Path file, String hexKey) {
        try {
            Files.writeString(file, "a " + hexKey);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            return MasterKeys.open(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
