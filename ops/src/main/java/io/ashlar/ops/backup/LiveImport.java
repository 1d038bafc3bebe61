package io.ashlar.ops.backup;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.NbdAddress;
import io.ashlar.ops.attach.NbdImage;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.source.ImageHeader;
import io.ashlar.ops.source.SourceImage;
import io.ashlar.ops.source.SourceSamples;
import io.ashlar.ops.volume.InitialCopies;
import io.ashlar.ops.volume.NewSource;
import io.ashlar.ops.volume.VolumeCreation;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Creates a volume that reads from an NBD export while the cluster copies it. */
public final class LiveImport {

    /**
     * What the new volume is to be.
     *
     * @param key the key of an encrypted volume
     * @param raw whether the export is a raw disk, even if it looks like an image file
     */
    public record Target(
            String name,
            VolumeSettings settings,
            Optional<WrappedKey> key,
            int blockBytes,
            Map<String, String> labels,
            boolean raw) {}

    private final ClusterAccess cluster;
    private final VolumeSources sources;
    private final Consumer<String> warnings;

    public LiveImport(ClusterAccess cluster, Consumer<String> warnings) {
        this.cluster = cluster;
        this.sources = new VolumeSources(cluster);
        this.warnings = warnings;
    }

    /**
     * Returns once the volume can be used. If no runner can read the source, the volume is deleted
     * again.
     *
     * @param id the same for all attempts at one import
     */
    public void run(UUID id, String address, Target target) {
        NbdAddress parsed = NbdAddress.parse(address);
        Optional<VolumeRow> existing = cluster.findVolume(target.name);
        if (existing.filter(
                        volume ->
                                sources.find(volume.id())
                                        .filter(source -> source.row().id().equals(id))
                                        .isEmpty())
                .isPresent()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "volume '%s' exists: a live import creates a new one".formatted(target.name));
        }
        sources.awaitStart(
                existing.orElseGet(() -> create(id, address, parsed, target)),
                existing.isEmpty(),
                warnings);
    }

    private VolumeRow create(UUID id, String address, NbdAddress parsed, Target target) {
        NbdImage.open(parsed).close();
        try (SourceImage image = reopen(parsed)) {
            if (image.bytes() == 0) {
                throw new StorageException(ErrorCode.INVALID, "the NBD export is empty");
            }
            if (!target.raw) {
                requireRawDisk(image);
            }
            NewSource source =
                    new NewSource(
                            id,
                            source(address, image.bytes()),
                            image,
                            SourceSamples.take(image, id));
            VolumeView created =
                    new VolumeCreation(cluster, target.settings, target.labels)
                            .from(Optional.of(source))
                            .create(
                                    target.name,
                                    Math.ceilDiv(image.bytes(), Math.max(1, target.blockBytes))
                                            * target.blockBytes,
                                    0,
                                    VolumeSettings.DEFAULT_POLICY.withKey(target.key),
                                    target.blockBytes);
            InitialCopies.warning(created).ifPresent(warnings);
            return created.volume();
        }
    }

    private static void requireRawDisk(SourceImage image) {
        ImageHeader header = new ImageHeader(bytesAt(image, 0));
        long footer = Math.max(0, image.bytes() - ImageHeader.VHD_FOOTER_BYTES);
        header.format()
                .or(() ->
                        Optional.of("vpc")
                                .filter(_ -> ImageHeader.isVhdFooter(bytesAt(image, footer))))
                .map(format ->
                        "a %s image: export it with 'qemu-nbd --format=%s'"
                                .formatted(format, format))
                .or(() ->
                        header.compression()
                                .map("a file that is compressed with %s: unpack it"::formatted))
                .ifPresent(content -> {
                    throw new StorageException(
                            ErrorCode.INVALID,
                            "the NBD export holds %s, or give the format raw to import its bytes unchanged"
                                    .formatted(content));
                });
    }

    /** Returns the bytes from an offset to the end of its block; none if that is unreadable. */
    private static byte[] bytesAt(SourceImage image, long offset) {
        return image.block(offset >> Blocks.SHIFT)
                .map(block ->
                        Arrays.copyOfRange(
                                block.bytes(), (int) (offset % Blocks.SIZE), Blocks.SIZE))
                .orElse(new byte[0]);
    }

    /**
     * A runner must be able to connect again, and by default qemu-nbd exits with its first client.
     */
    private static SourceImage reopen(NbdAddress address) {
        try {
            return NbdImage.open(address);
        } catch (StorageException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the NBD server accepts no second connection: start qemu-nbd with --persistent (%s)"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    /** Makes an import continue from another address, after checking that it has the same image. */
    public void move(SourceStatus source, String address) {
        SourceRow row = source.row();
        try (SourceImage image = NbdImage.open(NbdAddress.parse(address))) {
            SourceSamples.check(image, row.source().bytes(), row.progress().samples(), row.id());
        }
        sources.change(source, source(address, row.source().bytes()));
    }

    private static RewriteSource source(String address, long bytes) {
        return new RewriteSource(RewriteSource.Kind.IMPORT, address, "", bytes, "", "", false);
    }
}
