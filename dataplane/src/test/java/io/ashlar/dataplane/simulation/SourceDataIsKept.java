package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Payload;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorContent;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks that no mirror can serve zeros in place of an external source's data, once its volume has
 * left that source (H29). A mirror that lacks a block must tell an override so, and the metadata
 * must have recorded the flush of every copied block, so that a rollback is detected.
 */
final class SourceDataIsKept implements Checker {

    private static final String NAME = "source data is kept";

    /** The checksum of a block that only the copy writes. */
    private static final int COPIED =
            Payload.of(Content.data(Content.INHERITED, Content.UNITS_PER_BLOCK)).checksums()[0];

    private final World world;
    private final boolean applies;

    /** The simulated operator accepts zeros, so an override ends the checks of its extent. */
    private final Set<ExtentId> givenUp = new HashSet<>();

    SourceDataIsKept(World world) {
        this.world = world;
        this.applies = ModelRunner.happenIn(world.seed()) && world.setup().clones();
    }

    private boolean hasLeftSource(ExtentRow row) {
        return applies && world.standsAlone(world.volume(row.volume()));
    }

    @Override
    public void overridden(ExtentRow row) {
        if (hasLeftSource(row)) {
            givenUp.add(row.id());
        }
    }

    @Override
    public void sampled() {
        if (applies) {
            world.rows().stream()
                    .filter(row -> hasLeftSource(row) && !givenUp.contains(row.id()))
                    .forEach(row -> row.mirrors().forEach(mirror -> check(row, mirror)));
        }
    }

    private void check(ExtentRow row, MirrorId id) {
        if (world.serverOf(id)
                .process()
                .filter(process -> process.content(id) == MirrorContent.COMPLETE)
                .isPresent()) {
            world.stored(id).ifPresent(mirror -> checkComplete(row, mirror));
        }
    }

    private static void checkComplete(ExtentRow row, ModelMirror mirror) {
        boolean wasMember = mirror.standing().roster().inSync().contains(mirror.id());
        for (int block = 0; block < mirror.blocks(); block++) {
            StoredBlock stored = mirror.cell(block);
            // The last page of a new mirror's first copy may still be on its way to the device.
            if (stored.seq() == 0 && (wasMember || !mirror.stale().contains(block))) {
                throw new Violation(
                        NAME,
                        "mirror %s counts as complete, but lacks block %d"
                                .formatted(mirror.id(), block));
            }
            if (stored.seq() > row.flushed().seq()
                    && row.current().contains(mirror.id())
                    && isCopied(stored)) {
                throw new Violation(
                        NAME,
                        "the flush of block %d of mirror %s is not recorded"
                                .formatted(block, mirror.id()));
            }
        }
    }

    private static boolean isCopied(StoredBlock block) {
        return block.kind() == PageImage.DATA
                && block.payload().checksums()[block.index()] == COPIED;
    }
}
