package io.ashlar.dataplane.mirror;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.function.Consumer;

/**
 * Serves a mirror's reads of snapshot data. These reads need no session with a coordinator. A
 * snapshot's data never changes, so any mirror that has the snapshot and the requested blocks
 * returns the correct data.
 */
final class SnapshotReads {

    private SnapshotReads() {}

    static void read(MirrorPort port, Consumer<MirrorReply> to, MirrorRequest.ReadAsOf read) {
        port.submit(
                new StoreRequest.ReadAsOf(read.cut(), read.range()),
                answer -> to.accept(reply(read.id(), answer)));
    }

    static void runs(MirrorPort port, Consumer<MirrorReply> to, MirrorRequest.ListRuns list) {
        port.submit(
                new StoreRequest.ListRuns(list.query()),
                answer -> to.accept(reply(list.id(), answer)));
    }

    private static MirrorReply reply(long id, StoreAnswer answer) {
        return switch (answer) {
            case StoreAnswer.Blocks blocks -> new MirrorReply.Blocks(id, blocks.payload());
            case StoreAnswer.Runs runs -> new MirrorReply.Runs(id, runs.runs());
            case StoreAnswer.Failed(ErrorCode code, String message) ->
                    new MirrorReply.Absent(id, code, message);
            case StoreAnswer.Corrupt corrupt ->
                    new MirrorReply.Absent(
                            id,
                            ErrorCode.CORRUPT,
                            corrupt.bad().length + " blocks fail verification");
            default -> throw new IllegalStateException("the device answered " + answer);
        };
    }
}
