package io.ashlar.ops.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Payload;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SourceActivityTest {
    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000;

    private long now;
    private final SourceRow row =
            new SourceRow(
                    new VolumeId(1),
                    new UUID(1, 1),
                    new RewriteSource(
                            RewriteSource.Kind.IMPORT, "nbd://host", "", 4 * MIB, "", "", false),
                    List.of(2 * MIB, 2 * MIB),
                    List.of(2 * MIB, 2 * MIB),
                    Optional.empty(),
                    SourceProgress.initial(List.of()),
                    0);
    private final SourceActivity activity = new SourceActivity(row, 2 * MIB, () -> now);

    private static Payload page() {
        byte[] data = new byte[(int) MIB];
        Arrays.fill(data, (byte) 1);
        return Payload.of(data);
    }

    @Test
    void theReservationFallsByWhatTheCopyFetchesButNotForARepetition() {
        activity.copied(0, page());
        activity.copied(0, page());
        activity.read();

        SourceRow reported = row.with(activity.progress());
        assertEquals(
                List.of(MIB, 2 * MIB),
                List.of(reported.remainingBytes(0), reported.remainingBytes(1)));
        assertEquals(25, reported.percent());
        assertEquals(
                List.of(0L),
                reported.progress().samples().stream().map(SourceProgress.Sample::block).toList());
    }

    @Test
    void nothingIsReservedOnceTheCopyHasEnded() {
        activity.read();
        activity.copyEnded();

        SourceRow reported = row.with(activity.progress());
        assertEquals(0, reported.reservation(0).remainingBytes());
        assertEquals(0, reported.reservation(1).remainingBytes());
    }

    @Test
    void aFailureToOpenEndsWithTheConnectionAndAFailureToReadOnlyWithData() {
        activity.failed("away");
        activity.connected();
        assertEquals("", activity.progress().failure());

        activity.readFailed();
        activity.failed("denied");
        activity.connected();
        assertEquals("denied", activity.progress().failure());
        activity.read();
        assertEquals("", activity.progress().failure());
    }

    @Test
    void aSourceThatHangsWhileItIsOpenedIsFailing() {
        activity.began();
        now += 29 * SECOND;
        assertEquals("", activity.progress().failure());
        now += 2 * SECOND;
        assertEquals("the source has not answered for 30 s", activity.progress().failure());
    }
}
