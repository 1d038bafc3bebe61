package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.PageImage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/** Remembers which mirrors were searched in vain for each lost old version. */
final class LostVersions {

    /** Beyond this many versions, the oldest is forgotten, and searched for again if needed. */
    private static final int MAX_VERSIONS = 1 << 16;

    private record Key(long block, long seq) {}

    private final SequencedMap<Key, Set<MirrorId>> searched = new LinkedHashMap<>();

    /** Records the result of a search, and returns whether it was not known before. */
    boolean add(BlockHistory best, Set<MirrorId> mirrors) {
        boolean changed = false;
        for (BlockHistory.Version version : best.versions()) {
            Key key = new Key(best.block(), version.seq());
            if (version.lost()) {
                changed |= !mirrors.equals(searched.put(key, mirrors));
            } else if (version.seq() != best.unknownThrough()) {
                searched.remove(key);
            }
        }
        while (searched.size() > MAX_VERSIONS) {
            searched.pollFirstEntry();
        }
        return changed;
    }

    /**
     * Records a member's versions that stay lost, and that the best history does not have under
     * their seq.
     */
    void addOwn(BlockHistory own, BlockHistory best, Set<MirrorId> mirrors) {
        for (BlockHistory.Version version : own.lost()) {
            if (version.kind() == PageImage.LOST
                    && best.versions().stream().noneMatch(other -> other.seq() == version.seq())) {
                searched.put(new Key(own.block(), version.seq()), mirrors);
            }
        }
    }

    /** Forgets the searches for the versions that are readable in an image. */
    void found(PageImage image) {
        for (int i = 0; i < image.kinds().length && !searched.isEmpty(); i++) {
            if (image.kinds()[i] < PageImage.LOST) {
                searched.remove(new Key(image.block(i), image.seqs()[i]));
            }
        }
    }

    /** Forgets that a mirror was searched. */
    void forget(MirrorId mirror) {
        searched.replaceAll(
                (_, mirrors) -> mirrors.contains(mirror) ? without(mirrors, mirror) : mirrors);
    }

    private static Set<MirrorId> without(Set<MirrorId> mirrors, MirrorId mirror) {
        return mirrors.stream()
                .filter(other -> !other.equals(mirror))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the blocks of an image with a lost version that one of the mirrors may hold. */
    BlockSet recoverable(PageImage image, Collection<MirrorId> mirrors) {
        BlockSet blocks = new BlockSet();
        for (int i = 0; i < image.kinds().length; i++) {
            if (image.kinds()[i] >= PageImage.LOST
                    && !searched.getOrDefault(new Key(image.block(i), image.seqs()[i]), Set.of())
                            .containsAll(mirrors)) {
                blocks.add(new BlockRange(image.block(i), 1));
            }
        }
        return blocks;
    }
}
