package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.volume.Reply;
import org.jspecify.annotations.Nullable;

/**
 * The content of a clone's snapshot: the blocks that the clone has changed, layered over the blocks
 * of its origin snapshot.
 *
 * @param own the source of the blocks that the clone has changed; it reports blocks that were never
 *     changed as {@link PageImage#ABSENT}
 */
public record LayeredBlocks(BlockSource own, BlockSource origin) implements BlockSource {

    @Override
    public void read(long first, int count, Reply<Payload> reply) {
        own.survey(
                first,
                count,
                Reply.then(
                        kinds -> read(first, new InheritedRead(BlockRuns.of(kinds)), reply),
                        reply));
    }

    private void read(long first, InheritedRead part, Reply<Payload> reply) {
        if (part.none()) {
            own.read(first, part.count(), reply);
        } else if (part.whole()) {
            inherit(first, part, null, reply);
        } else {
            own.read(
                    first,
                    part.count(),
                    Reply.then(found -> inherit(first, part, found, reply), reply));
        }
    }

    private void inherit(
            long first, InheritedRead part, @Nullable Payload found, Reply<Payload> reply) {
        origin.read(
                first + part.from(),
                part.to() - part.from(),
                Reply.then(inherited -> reply.done(part.with(inherited).over(found)), reply));
    }

    @Override
    public void survey(long first, int count, Reply<byte[]> reply) {
        RunSource.kinds(this::runs, first, count, reply);
    }

    @Override
    public void runs(long first, int count, Reply<BlockRuns> reply) {
        own.runs(first, count, Reply.then(kinds -> overlay(first, kinds, reply), reply));
    }

    private void overlay(long first, BlockRuns kinds, Reply<BlockRuns> reply) {
        InheritedRead part = new InheritedRead(kinds);
        if (part.none()) {
            reply.done(kinds);
            return;
        }
        origin.runs(
                first + part.from(),
                part.to() - part.from(),
                Reply.then(inherited -> reply.done(part.with(inherited).over(kinds)), reply));
    }
}
