package io.ashlar.dataplane.lease;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.source.SourceConnection;
import io.ashlar.dataplane.source.SourceReply;
import io.ashlar.dataplane.source.SourceRequest;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests what the simulator lacks: encryption, the copy budget, and the limit on requests. */
class ExternalOriginTest implements SourceConnection {
    private static final long SECOND = 1_000_000_000;

    private final BlockCipher cipher = VolumeKey.random().cipher();
    private final Deque<Consumer<SourceReply>> sent = new ArrayDeque<>();
    private final List<Payload> answers = new ArrayList<>();
    private final List<BlockRange> stored = new ArrayList<>();
    private final Reply<Payload> reply = Reply.of(answers::add, (_, message) -> fail(message));
    private long now;
    private final ExternalOrigin origin =
            new ExternalOrigin(
                    cipher,
                    4 << 20,
                    () -> now,
                    (first, blocks) -> stored.add(new BlockRange(first, blocks.blocks())));

    @Override
    public void send(SourceRequest request, Consumer<SourceReply> answer) {
        sent.add(answer);
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public void close() {}

    @Test
    void dataIsEncryptedAndRunsOfZerosAreNot() {
        byte[] plain = new byte[32 * Blocks.SIZE];
        Arrays.fill(plain, 0, 100, (byte) 1);
        origin.connected(this);
        origin.readInBackground(256, 32, reply);
        sent.remove().accept(new SourceReply.Data(256, Payload.of(plain.clone())));

        Payload sealed = answers.getFirst();
        assertEquals(cipher.seal(256, Arrays.copyOf(plain, Blocks.SIZE)), sealed.slice(0, 1));
        assertEquals(Payload.zeros(31), sealed.slice(1, 31));
        assertArrayEquals(plain, cipher.open(256, sealed));
    }

    @Test
    void neighboursAreStoredOnlyWithinThePageOfTheRead() {
        origin.connected(this);
        origin.read(257, 1, reply);
        sent.remove().accept(new SourceReply.Data(250, Payload.zeros(64)));

        assertEquals(List.of(new BlockRange(256, 58)), stored);
        assertEquals(List.of(Payload.zeros(1)), answers);
    }

    @Test
    void theCopyEndsOnlyAfterTheSourceHasPassedItsLastCheck() {
        List<String> ends = new ArrayList<>();
        origin.connected(this);
        origin.afterLastCheck(() -> ends.add("first"));
        sent.remove()
                .accept(new SourceReply.Failed(ErrorCode.UNAVAILABLE, "the connection has ended"));
        assertEquals(List.of(), ends);

        origin.connected(this);
        sent.remove().accept(new SourceReply.Status(BlockRuns.of(PageImage.DATA, 1)));
        origin.afterLastCheck(() -> ends.add("again"));
        assertEquals(List.of("first", "again"), ends);
    }

    @Test
    void requestsBeyondTheLimitWait() {
        for (int i = 0; i <= SourceRequest.MAX_IN_FLIGHT; i++) {
            origin.read(0, 1, reply);
        }
        origin.connected(this);
        assertEquals(SourceRequest.MAX_IN_FLIGHT, sent.size());
        sent.remove().accept(new SourceReply.Data(0, Payload.zeros(1)));
        assertEquals(SourceRequest.MAX_IN_FLIGHT, sent.size());
    }

    @Test
    void aCopyThatWaitsForItsSourceNeedsNoBandwidth() {
        assertTrue(origin.copyWaits());
        origin.connected(this);
        origin.readInBackground(0, 1, reply);
        assertFalse(origin.copyWaits());
        now += 2 * SECOND;
        assertTrue(origin.copyWaits());
        sent.remove().accept(new SourceReply.Data(0, Payload.zeros(1)));
        assertFalse(origin.copyWaits());
    }
}
