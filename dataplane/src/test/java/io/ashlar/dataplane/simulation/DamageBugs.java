package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.model.ExtentRow;
import java.io.ByteArrayOutputStream;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntPredicate;

/** Planted bugs in the handling of damaged blocks and old versions. */
final class DamageBugs {

    private DamageBugs() {}

    /** The check before a retirement reads nothing. */
    static final class NotChecked implements BugInjector {

        private record Request(MirrorId mirror, long epoch, long id) {}

        private final Set<Request> lists = new HashSet<>();

        @Override
        public void send(CoordinatorEpoch from, Link link, ToMirror message) {
            // While a mirror is out of sync, or in a clone, the list may have another purpose.
            if (message.request() instanceof MirrorRequest.ListChanged list
                    && !from.world().setup().clones()
                    && from.coordinator().status().stream()
                            .allMatch(extent ->
                                    extent.row().inSync().containsAll(extent.row().mirrors()))) {
                lists.add(new Request(message.mirror(), message.epoch(), list.id()));
            }
            link.send(message);
        }

        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            to.received(
                    message.reply() instanceof MirrorReply.Changed changed
                                    && lists.contains(
                                            new Request(
                                                    message.mirror(),
                                                    message.epoch(),
                                                    changed.id()))
                            ? with(message, new MirrorReply.Changed(changed.id(), new BlockSet()))
                            : message);
        }
    }

    /** While a mirror retires, a version that one member has lost counts as lost on all. */
    static final class OneSource implements BugInjector {

        private record Version(int extent, long block, long seq) {}

        private final Set<Version> lost = new HashSet<>();

        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            if (!(message.reply() instanceof MirrorReply.Image(long id, PageImage image))
                    || row(to, message.mirror()).retiring().isEmpty()) {
                to.received(message);
                return;
            }
            int extent = to.world().extentIndex(message.mirror());
            PageImage forged =
                    withLost(
                            image,
                            i -> {
                                Version version =
                                        new Version(extent, image.block(i), image.seqs()[i]);
                                if (image.kinds()[i] == PageImage.LOST) {
                                    lost.add(version);
                                }
                                return lost.contains(version);
                            });
            to.received(with(message, new MirrorReply.Image(id, forged)));
        }

        private static PageImage withLost(PageImage image, IntPredicate isLost) {
            byte[] kinds = image.kinds().clone();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            int data = 0;
            for (int i = 0; i < kinds.length; i++) {
                boolean old = i + 1 < kinds.length && image.block(i + 1) == image.block(i);
                if (old && isLost.test(i)) {
                    data += kinds[i] == PageImage.DATA ? 1 : 0;
                    kinds[i] = PageImage.LOST;
                } else if (kinds[i] == PageImage.DATA) {
                    bytes.writeBytes(image.data().slice(data++, 1).bytes());
                }
            }
            Payload left = Payload.of(bytes.toByteArray());
            return new PageImage(image.page(), image.indexes(), image.seqs(), kinds, left);
        }
    }

    /** A resync does not ask its target for a version that the members have lost. */
    static final class TargetNotAsked implements BugInjector {

        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            ExtentRow row = row(to, message.mirror());
            if (message.reply() instanceof MirrorReply.Image(long id, PageImage image)
                    && !row.inSync().contains(message.mirror())) {
                long[] blocks = new long[image.indexes().length];
                for (int i = 0; i < blocks.length; i++) {
                    blocks[i] = image.block(i);
                }
                to.received(with(message, new MirrorReply.Corrupt(id, blocks, image.seqs())));
            } else {
                to.received(message);
            }
        }
    }

    /** A resync copies a lost version as a hole. */
    static final class LostAsHole implements BugInjector {

        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            if (message.reply() instanceof MirrorReply.Image(long _, PageImage image)
                    && !row(to, message.mirror()).retiring().isEmpty()) {
                for (int i = 0; i < image.kinds().length; i++) {
                    if (image.kinds()[i] == PageImage.LOST) {
                        image.kinds()[i] = PageImage.HOLE;
                    }
                }
            }
            to.received(message);
        }
    }

    /** The scrub's reports are ignored. */
    static final class NotScrubbed implements BugInjector {

        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            if (!(message.reply() instanceof MirrorReply.Corrupt corrupt
                    && corrupt.id() == MirrorReply.Corrupt.UNASKED)) {
                to.received(message);
            }
        }
    }

    /** A member's repaired versions arrive after writes that were sent later. */
    static final class LateRepair implements BugInjector {

        @Override
        public void send(CoordinatorEpoch from, Link link, ToMirror message) {
            if (message.request() instanceof MirrorRequest.CopyPage
                    && from.serves()
                    && row(from, message.mirror()).inSync().contains(message.mirror())) {
                from.process().after(Nanos.millis(100), () -> link.send(message));
            } else {
                link.send(message);
            }
        }
    }

    private static ExtentRow row(CoordinatorEpoch at, MirrorId mirror) {
        return at.world().row(at.world().extentOf(mirror));
    }

    private static FromMirror with(FromMirror message, MirrorReply reply) {
        return new FromMirror(message.mirror(), message.epoch(), message.conn(), reply);
    }
}
