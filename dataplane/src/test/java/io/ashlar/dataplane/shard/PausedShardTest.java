package io.ashlar.dataplane.shard;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.message.Timing;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks a shard whose event loop stalls. */
@Timeout(60)
final class PausedShardTest {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    @Test
    void doesNotMakeUpForTheTicksItMissed() throws Exception {
        EventLoopGroup loops = Transport.best().loops(1);
        Duration second = Duration.ofSeconds(1);
        Timing timing = Timing.of(second, second, second, second);
        Shard shard = OneMirrorVolume.isolatedShard(loops.next(), timing, new Devices(List.of()));
        try {
            shard.start();
            long woken =
                    shard.loop()
                            .submit(() -> {
                                TimeUnit.SECONDS.sleep(2);
                                return System.nanoTime();
                            })
                            .get();
            long before = ticks(shard);
            shard.loop().schedule(() -> {}, 100, TimeUnit.MILLISECONDS).get();
            long due = (System.nanoTime() - woken) / TICK_NANOS;
            long made = ticks(shard) - before;
            assertTrue(made <= due + 1, made + " ticks, " + due + " were due");
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private static long ticks(Shard shard) {
        return shard.delay().delay().count();
    }
}
