package io.ashlar.ops.volume.image;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SPARSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.BadBlock;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.dataplane.store.log.DeviceReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.cli.session.BackgroundCommand;
import io.ashlar.ops.machine.ExportReport;
import io.ashlar.ops.machine.ExportReport.Range;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Exports mirrors from an offline device to a sparse raw image, and decrypts them if necessary. */
public final class MirrorExport {

    private static final ByteSize DEFAULT_EXTENT_SIZE = new ByteSize(VolumePolicy.DEFAULT_EXTENT);

    private final DeviceInspector inspector;
    private final InheritedExport inherited;
    private final List<StoredMirror> mirrors;
    private final Path image;
    private final boolean add;
    private final boolean noClones;
    private final MasterKeys keys;

    /**
     * Prepares an export. With {@code add}, the image may already exist and keeps its other
     * content.
     *
     * @param devices the device to export from, followed by any that may hold a clone's parent
     *     snapshots
     * @param noClones whether a volume is no clone if its label does not say
     */
    public MirrorExport(
            List<DeviceInspector> devices,
            Path image,
            boolean add,
            boolean noClones,
            MasterKeys keys) {
        this.inspector = devices.getFirst();
        this.inherited = new InheritedExport(devices);
        this.mirrors =
                inspector.report().mirrors().stream()
                        .map(DeviceReport.MirrorCount::mirror)
                        .toList();
        this.image = image;
        this.add = add;
        this.noClones = noClones;
        this.keys = keys;
    }

    public static StorageException neitherOrBoth() {
        return new StorageException(
                ErrorCode.INVALID, "name what to export: either --mirror ID or --volume NAME");
    }

    /** Exports one mirror to an image of its extent's size. */
    public ExportReport mirror(long id, Optional<ByteSize> extentSize) {
        StoredMirror mirror =
                mirrors.stream()
                        .filter(m -> m.id().value() == id)
                        .findFirst()
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        "no mirror " + id + " on this device; " + present()));
        long bytes = mirror.label().extentBlocks() << Blocks.SHIFT;
        // The encryption of a block depends on its offset in the volume.
        long volumeOffset =
                mirror.label().key().isPresent() ? part(mirror, extentSize).volumeOffset : 0;
        return write(List.of(new Part(mirror, 0, volumeOffset)), bytes, List.of(), behind(mirror));
    }

    /**
     * Exports a volume's mirrors to an image of the volume's size, with holes for missing extents.
     */
    public ExportReport volume(String name, Optional<ByteSize> extentSize) {
        List<StoredMirror> here =
                mirrors.stream().filter(m -> m.label().volumeName().equals(name)).toList();
        if (here.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "no mirror of a volume '" + name + "' on this device; " + present());
        }
        if (here.stream().map(m -> m.label().volume()).distinct().count() > 1) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "two volumes on this device have had the name '"
                            + name
                            + "': export by --mirror; "
                            + present());
        }
        // A mirror that was absent when the volume grew still has the old size in its label.
        long volumeBytes =
                here.stream().mapToLong(m -> m.label().volumeBytes()).max().orElseThrow();
        boolean behind =
                here.stream().anyMatch(m -> behind(m) || m.label().volumeBytes() < volumeBytes);
        List<Part> parts = here.stream().map(m -> part(m, extentSize)).toList();
        return write(
                parts,
                volumeBytes,
                missing(here, volumeBytes, extentSize.orElse(DEFAULT_EXTENT_SIZE).bytes()),
                behind);
    }

    private static Part part(StoredMirror mirror, Optional<ByteSize> extentSize) {
        MirrorLabel label = mirror.label();
        if (label.key().isPresent() && label.extentIndex() > 0 && extentSize.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the encryption of mirror %s depends on its offset in the volume: give the volume's --extent-size (%s unless it was created with another)"
                            .formatted(mirror.id(), DEFAULT_EXTENT_SIZE));
        }
        long extentBytes = extentSize.orElse(DEFAULT_EXTENT_SIZE).bytes();
        long at = label.extentIndex() * extentBytes;
        long expected = Math.min(extentBytes, label.volumeBytes() - at);
        if (label.extentBlocks() != Blocks.covering(Math.max(0, expected))) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "mirror "
                            + mirror.id()
                            + " is extent "
                            + label.extentIndex()
                            + " and has "
                            + new ByteSize(label.extentBlocks() << Blocks.SHIFT)
                            + ", which does not fit extents of "
                            + new ByteSize(extentBytes)
                            + ": give the volume's --extent-size");
        }
        return new Part(mirror, at, at);
    }

    private static List<Integer> missing(
            List<StoredMirror> here, long volumeBytes, long extentBytes) {
        List<Integer> missing = new ArrayList<>();
        for (int i = 0; i * extentBytes < volumeBytes; i++) {
            int index = i;
            if (here.stream().noneMatch(m -> m.label().extentIndex() == index)) {
                missing.add(i);
            }
        }
        return missing;
    }

    private String present() {
        return "it has "
                + mirrors.stream()
                        .map(m ->
                                m.id()
                                        + " (extent "
                                        + m.label().extentIndex()
                                        + " of '"
                                        + m.label().volumeName()
                                        + "')")
                        .toList();
    }

    /**
     * A mirror to export.
     *
     * @param at its byte offset in the image
     * @param volumeOffset its byte offset in the volume
     */
    private record Part(StoredMirror mirror, long at, long volumeOffset) {

        BlockCipher cipher(MasterKeys keys) {
            MirrorLabel label = mirror.label();
            return label.key()
                    .map(key -> keys.unwrap(key, "volume '" + label.volumeName() + "'").cipher())
                    .orElse(BlockCipher.NONE);
        }

        /** Returns the ranges that the mirror is known to lack, in an image of this size. */
        List<Range> notCopied(long imageBytes) {
            long blocks = mirror.label().extentBlocks();
            if (neverFilled()) {
                return List.of(range(0, blocks, imageBytes));
            }
            List<Range> ranges = new ArrayList<>();
            long first = 0;
            while (first < blocks) {
                long end = mirror.stale().runEnd(first, blocks);
                if (mirror.stale().contains(first)) {
                    ranges.add(range(first, end, imageBytes));
                }
                first = end;
            }
            return List.copyOf(ranges);
        }

        /** Whether the mirror was created, but neither began a resync nor was ever in sync. */
        private boolean neverFilled() {
            return mirror.last().equals(Position.START)
                    && !mirror.standing().roster().inSync().contains(mirror.id());
        }

        private Range range(long first, long end, long imageBytes) {
            long offset = at + (first << Blocks.SHIFT);
            long limit = Math.min(at + (end << Blocks.SHIFT), imageBytes);
            return new Range(mirror.id().value(), offset, limit - offset);
        }
    }

    private ExportReport write(
            List<Part> parts, long bytes, List<Integer> missing, boolean behind) {
        List<BadBlock> bad = new ArrayList<>();
        List<BlockCipher> ciphers = parts.stream().map(part -> part.cipher(keys)).toList();
        Consumer<Path> writer = file -> bad.addAll(copy(parts, ciphers, file, bytes));
        if (!Files.exists(image, LinkOption.NOFOLLOW_LINKS)) {
            ImageReplacement.write(image.toAbsolutePath(), writer);
        } else if (add) {
            writer.accept(image);
        } else {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "image %s exists: name another file, or --add to put these extents into it"
                            .formatted(image));
        }
        return new ExportReport(
                image.toString(),
                bytes,
                parts.stream().map(part -> part.mirror.id().value()).toList(),
                missing,
                behind || inherited.behind() || inspector.lostWrites(),
                DeviceReports.of(bad),
                inherited.missing(),
                inherited.unknown() && !noClones,
                inherited.unverified(),
                parts.stream().flatMap(part -> part.notCopied(bytes).stream()).toList());
    }

    private List<BadBlock> copy(
            List<Part> parts, List<BlockCipher> ciphers, Path file, long bytes) {
        List<BadBlock> bad = new ArrayList<>();
        try (FileChannel out = PrivateFiles.open(file, CREATE, SPARSE, READ, WRITE)) {
            if (Files.isRegularFile(file)) {
                PrivateFiles.close(file.toRealPath());
            }
            BackgroundCommand.workBegins();
            for (int i = 0; i < parts.size(); i++) {
                Part part = parts.get(i);
                long first = part.volumeOffset >>> Blocks.SHIFT;
                if (add) {
                    inspector.clearZeroed(part.mirror.id(), out, part.at, bytes);
                }
                bad.addAll(
                        inspector.export(
                                part.mirror.id(), out, part.at, bytes, ciphers.get(i), first));
                inherited.add(part.mirror, out, part.at, bytes, ciphers.get(i), first);
            }
            out.force(true);
            bad.addAll(inherited.bad());
            return bad;
        } catch (IOException e) {
            throw StorageException.io("image " + image + " cannot be written", e);
        }
    }

    /** Whether other mirrors may hold newer acknowledged writes, as far as this device knows. */
    static boolean behind(StoredMirror mirror) {
        return mirror.standing().suspect()
                || !mirror.stale().isEmpty()
                || !mirror.standing().roster().inSync().contains(mirror.id());
    }
}
