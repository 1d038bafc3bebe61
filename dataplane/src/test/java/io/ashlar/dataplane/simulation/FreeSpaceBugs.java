package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/** Planted bugs in the free space that mirrors report. */
final class FreeSpaceBugs {

    private FreeSpaceBugs() {}

    private static void say(Link link, FromMirror reply, LongUnaryOperator room) {
        MirrorReply instead =
                switch (reply.reply()) {
                    case MirrorReply.Fenced(var last, var suspect, var stale, var floor, var old) ->
                            new MirrorReply.Fenced(
                                    last, suspect, stale, floor, room.applyAsLong(old));
                    case MirrorReply.Promised(var id, var old) ->
                            new MirrorReply.Promised(id, room.applyAsLong(old));
                    case MirrorReply.Written(var through, var old) ->
                            new MirrorReply.Written(through, room.applyAsLong(old));
                    default -> reply.reply();
                };
        link.reply(new FromMirror(reply.mirror(), reply.epoch(), reply.conn(), instead));
    }

    /** Space that other mirrors used or freed since this mirror's last append is ignored. */
    static final class Own implements BugInjector {

        private final Map<MirrorId, Long> told = new HashMap<>();

        @Override
        public void say(MirrorShell from, Link link, FromMirror reply) {
            if (reply.reply() instanceof MirrorReply.Written written) {
                told.put(from.id(), written.roomBytes());
            }
            FreeSpaceBugs.say(link, reply, room -> told.getOrDefault(from.id(), Long.MAX_VALUE));
        }
    }

    /** The reserve for changes in flight is reported as free. */
    static final class NoMargin implements BugInjector {
        @Override
        public void say(MirrorShell from, Link link, FromMirror reply) {
            long more = (long) ModelDevice.MARGIN << Blocks.SHIFT;
            FreeSpaceBugs.say(link, reply, room -> room < more ? room + more : room);
        }
    }
}
