package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.PageImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The versions of one block on one mirror: those that its snapshots need, oldest first, and then
 * the current one.
 */
record BlockHistory(long block, List<Version> versions) {

    private static final Payload NO_DATA = Payload.zeros(0);

    /**
     * One version of a block.
     *
     * @param kind its {@link PageImage} kind
     * @param data its content if the kind is {@code DATA}, and otherwise empty
     */
    record Version(long seq, byte kind, Payload data) {

        boolean lost() {
            return kind >= PageImage.LOST;
        }
    }

    /** Splits an image by block. */
    static List<BlockHistory> of(PageImage image) {
        List<BlockHistory> all = new ArrayList<>();
        List<Version> versions = new ArrayList<>();
        int data = 0;
        for (int i = 0; i < image.kinds().length; i++) {
            byte kind = image.kinds()[i];
            Payload content = kind == PageImage.DATA ? image.data().slice(data++, 1) : NO_DATA;
            versions.add(new Version(image.seqs()[i], kind, content));
            if (i + 1 == image.kinds().length || image.block(i + 1) != image.block(i)) {
                all.add(new BlockHistory(image.block(i), List.copyOf(versions)));
                versions.clear();
            }
        }
        return all;
    }

    /** Joins blocks of one page, which must be in order, into an image. */
    static PageImage image(int page, List<BlockHistory> blocks) {
        List<Version> all = blocks.stream().flatMap(one -> one.versions.stream()).toList();
        int[] indexes = new int[all.size()];
        byte[] kinds = new byte[all.size()];
        int[] checksums = new int[all.stream().mapToInt(version -> version.data.blocks()).sum()];
        byte[] bytes = new byte[checksums.length << Blocks.SHIFT];
        int entry = 0;
        int data = 0;
        for (BlockHistory history : blocks) {
            for (Version version : history.versions) {
                indexes[entry] = (int) (history.block % Blocks.PER_PAGE);
                kinds[entry++] = version.kind;
                if (version.kind == PageImage.DATA) {
                    System.arraycopy(
                            version.data.bytes(), 0, bytes, data << Blocks.SHIFT, Blocks.SIZE);
                    checksums[data++] = version.data.checksums()[0];
                }
            }
        }
        long[] seqs = all.stream().mapToLong(Version::seq).toArray();
        return new PageImage(page, indexes, seqs, kinds, new Payload(bytes, checksums));
    }

    boolean neverWritten() {
        return versions.size() == 1 && versions.getFirst().seq == 0;
    }

    /** The content of the current version. */
    Payload current() {
        Version last = versions.getLast();
        return last.kind == PageImage.DATA ? last.data : Payload.zeros(1);
    }

    List<Version> lost() {
        return versions.stream().filter(Version::lost).toList();
    }

    /** The seq up to which a damaged block map hides which versions exist; -1 if it hides none. */
    long unknownThrough() {
        Version first = versions.getFirst();
        return first.kind == PageImage.UNSURE ? first.seq : -1;
    }

    /** Whether replacing {@code other} with this history keeps all its readable old versions. */
    boolean covers(BlockHistory other) {
        return lost().isEmpty()
                || other.versions.subList(0, other.versions.size() - 1).stream()
                        .allMatch(version -> version.lost() || versions.contains(version));
    }

    /** Replaces lost versions with those of {@code other} that have the same, trusted seq. */
    BlockHistory filledFrom(BlockHistory other, LongPredicate trusted) {
        return new BlockHistory(
                block,
                versions.stream()
                        .map(version ->
                                version.kind == PageImage.LOST && trusted.test(version.seq)
                                        ? other.readableOr(version)
                                        : version)
                        .toList());
    }

    private Version readableOr(Version lost) {
        return versions.stream()
                .filter(version -> version.seq == lost.seq && !version.lost())
                .findAny()
                .orElse(lost);
    }
}
