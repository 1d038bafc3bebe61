package io.ashlar.dataplane.shard;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.message.MirrorRequest;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks when a loop lends its thread, and when it may wait for a sync. */
final class LoopLenderTest {
    private static final BlockRange BLOCK = new BlockRange(0, 1);

    private final LoopLender lender = new LoopLender(new EmbeddedChannel().eventLoop());

    private void commit(long seq) {
        for (int mirror = 0; mirror < 3; mirror++) {
            lender.saw(
                    new MirrorRequest.Write(
                            new JournalRecord.Write(
                                    new Position(1, seq), new Change.Zero(BLOCK, false), 0)));
            lender.saw(new MirrorRequest.Flush(seq, seq));
            lender.saw(new MirrorRequest.Ask(seq, 0));
        }
    }

    @Test
    void forASingleWriterUntilAReadArrives() {
        for (int seq = 1; seq <= LoopLender.SINGLE_WRITER_STREAK; seq++) {
            assertFalse(lender.hasTime());
            commit(seq);
        }
        assertTrue(lender.hasTime());

        lender.saw(new MirrorRequest.Read(1, BLOCK));

        assertFalse(lender.hasTime());
    }

    @Test
    void onlyAGuardedLoopLendsItsThread() throws Exception {
        assertTrue(lends(Transport.best().loops(1)));
        assertFalse(lends(Transport.best().plainLoops(1)));
    }

    private static boolean lends(EventLoopGroup loops) throws Exception {
        try {
            EventLoop loop = loops.next();
            return loop.submit(() -> new LoopLender(loop).lend(() -> {})).get();
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void notForTwoWriters() {
        for (int seq = 1; seq <= 100; seq++) {
            commit(seq);
            commit(5000 + seq);
            assertFalse(lender.hasTime());
        }
    }
}
