package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.source.SourceConnection;
import io.ashlar.dataplane.source.SourceReply;
import io.ashlar.dataplane.source.SourceRequest;
import io.ashlar.dataplane.volume.Reply;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Planted bugs in clones and external sources. */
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

    /** A mirror that has missed a part of the copy drops the origin from its label. */
    static final class StaleMirrorRelabelled implements BugInjector {
        @Override
        public void arrive(ServerProcess at, long link, ToMirror message) {
            at.received(link, message);
            if (message.request() instanceof MirrorRequest.Fence fence) {
                at.server()
                        .device()
                        .mirror(message.mirror())
                        .ifPresent(mirror -> mirror.relabel(fence.label()));
            }
        }
    }

    /** Passes each reply of a runner through a step that may change it. */
    private record Intercepted(
            ModelRunner runner, BiFunction<SourceRequest, SourceReply, SourceReply> step)
            implements SourceConnection {
        @Override
        public void send(SourceRequest request, Consumer<SourceReply> reply) {
            runner.send(request, answer -> reply.accept(step.apply(request, answer)));
        }

        @Override
        public boolean isOpen() {
            return runner.isOpen();
        }

        @Override
        public void close() {
            runner.close();
        }
    }

    /** A read that the source has failed returns zeros. */
    static final class ZerosForFailure implements BugInjector {
        @Override
        public SourceConnection source(ModelRunner runner) {
            return new Intercepted(
                    runner,
                    (request, answer) ->
                            answer instanceof SourceReply.Failed
                                            && request.kind() != SourceRequest.Kind.STATUS
                                    ? new SourceReply.Data(
                                            request.first(), Payload.zeros(request.count()))
                                    : answer);
        }
    }

    /** The copy writes its blocks without checking again whether a client has changed them. */
    static final class CopyOverwrites implements BugInjector {
        @Override
        public SourceConnection source(ModelRunner runner) {
            return new Intercepted(
                    runner,
                    (request, answer) -> {
                        if (request.kind() == SourceRequest.Kind.COPY
                                && answer instanceof SourceReply.Data
                                && runner.epoch().serves()) {
                            Payload blocks =
                                    Payload.of(
                                            Content.data(
                                                    Content.INHERITED,
                                                    request.count() * Content.UNITS_PER_BLOCK));
                            runner.epoch()
                                    .coordinator()
                                    .write(
                                            request.first(),
                                            blocks,
                                            false,
                                            Reply.of(_ -> {}, (_, _) -> {}));
                        }
                        return answer;
                    });
        }
    }
}
