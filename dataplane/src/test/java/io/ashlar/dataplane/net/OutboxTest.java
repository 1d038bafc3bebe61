package io.ashlar.dataplane.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.net.wire.FrameWriter;
import io.ashlar.dataplane.net.wire.WireCodec;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks what a link writes to its socket at the end of a loop iteration. */
final class OutboxTest {
    private final List<Integer> flushes = new ArrayList<>();
    private final List<ChannelPromise> untaken = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel(new Network());
    private final Outbox outbox =
            new Outbox(channel, Long.MAX_VALUE, new LinkMetrics(new MetricRegistry()), () -> {});

    /** Returns the length of its frame. */
    private int writeInATurn(int blocks) {
        Change change = new Change.Data(new BlockRange(0, blocks), Payload.zeros(blocks));
        JournalRecord.Write write = new JournalRecord.Write(new Position(1, 1), change, 0);
        FrameWriter frame = new FrameWriter(WireCodec.VERSION);
        WireCodec.put(new ToMirror(new MirrorId(1), 1, 1, new MirrorRequest.Write(write)), frame);
        int length = frame.length();
        assertTrue(outbox.add(frame));
        channel.runPendingTasks();
        return length;
    }

    @Test
    void aFrameOfSeveralChunksLeavesAtOnce() {
        int length = writeInATurn(16);
        assertEquals(List.of(length), flushes);
    }

    @Test
    void framesShareAChunkWhileTheNetworkIsBehind() {
        int length = writeInATurn(16);
        int later = writeInATurn(1) + writeInATurn(1);
        assertEquals(List.of(length), flushes);

        List.copyOf(untaken).forEach(ChannelPromise::setSuccess);
        channel.runPendingTasks();

        assertEquals(List.of(length, later), flushes);
    }

    private final class Network extends ChannelOutboundHandlerAdapter {
        private int bytes;

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ByteBuf chunk = (ByteBuf) message;
            bytes += chunk.readableBytes();
            chunk.release();
            untaken.add(promise);
        }

        @Override
        public void flush(ChannelHandlerContext ctx) {
            if (bytes > 0) {
                flushes.add(bytes);
            }
            bytes = 0;
        }
    }
}
