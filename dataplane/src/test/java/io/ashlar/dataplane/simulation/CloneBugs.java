package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import java.util.HashMap;
import java.util.Map;

/** Planted bugs in clones. */
final class CloneBugs {

    private CloneBugs() {}

    /** After a takeover, the clone's previously changed blocks are not listed. */
    static final class NoList implements BugInjector {

        private record Asked(CoordinatorEpoch by, MirrorId mirror) {}

        private final Map<Asked, Long> first = new HashMap<>();

        /** A coordinator's first list request is for the clone. Later ones are for resyncs. */
        @Override
        public void send(CoordinatorEpoch from, Link link, ToMirror message) {
            if (message.request() instanceof MirrorRequest.ListChanged(long id, long _)
                    && from.world().setup().clones()) {
                first.putIfAbsent(new Asked(from, message.mirror()), id);
            }
            link.send(message);
        }

        private boolean isFirst(Asked asked, long id) {
            return first.getOrDefault(asked, 0L) == id;
        }

        @Override
        public void deliver(CoordinatorEpoch to, FromMirror message) {
            to.received(
                    message.reply() instanceof MirrorReply.Changed(long id, BlockSet _)
                                    && isFirst(new Asked(to, message.mirror()), id)
                            ? new FromMirror(
                                    message.mirror(),
                                    message.epoch(),
                                    message.conn(),
                                    new MirrorReply.Changed(id, new BlockSet()))
                            : message);
        }
    }

    /** The origin is released before everything is copied. */
    static final class LeftEarly implements BugInjector {
        @Override
        public boolean copiesOrigin(CoordinatorEpoch by) {
            if (by.serves()) {
                ModelOrigin.copied(by, _ -> by.coordinator().standsAlone());
            }
            return false;
        }
    }
}
