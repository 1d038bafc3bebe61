package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.AbridgedViews;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentCuts;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks the cost of 200 snapshots of a volume with 1,024 extents. */
final class ManySnapshotsTest {
    private static final VolumeId ID = new VolumeId(1);
    private static final List<ExtentId> EXTENTS =
            LongStream.rangeClosed(1, 1024).mapToObj(ExtentId::new).toList();
    private static final VolumeView VIEW =
            new VolumeView(
                    new VolumeRow(
                            ID,
                            "v",
                            16L << 40,
                            16L << 30,
                            EXTENTS,
                            new VolumePolicy(1, 1),
                            new Lease(0, Optional.empty()),
                            0,
                            Optional.empty(),
                            false,
                            Publications.NONE,
                            false,
                            false,
                            VolumeRow.DEFAULT_BLOCK_BYTES,
                            Map.of(),
                            List.of()),
                    List.of(),
                    Map.of(),
                    Map.of(),
                    LongStream.rangeClosed(1, 200).mapToObj(ManySnapshotsTest::snapshot).toList(),
                    List.of(),
                    false);

    private static SnapshotRow snapshot(long id) {
        List<ExtentCut> cuts =
                EXTENTS.stream()
                        .map(extent -> new ExtentCut(extent, 3, id * extent.value()))
                        .toList();
        return new SnapshotRow(new SnapshotId(id), ID, "hour-" + id, 16L << 40, 0, cuts)
                .withReferences(1);
    }

    private static List<SnapshotRow> abridged() {
        return ((Answer.Volume) AbridgedViews.abridge(new Answer.Volume(VIEW))).view().snapshots();
    }

    @Test
    void aViewAndALeaseStaySmall() {
        for (Answer answer : List.of(new Answer.Volume(VIEW), new Answer.LeaseGranted(1, VIEW))) {
            Reply reply = new Reply.Answered(AbridgedViews.abridge(answer));
            byte[] bytes = ReplyCodec.toBytes(reply);
            assertTrue(bytes.length < 64 << 10, bytes.length + " bytes");
            assertEquals(reply, ReplyCodec.fromBytes(ByteBuffer.wrap(bytes)));
        }
    }

    @Test
    void anAbridgedRowCannotPassForAShorterOne() {
        SnapshotRow row = abridged().getFirst();
        assertTrue(row.taken());
        assertEquals(EXTENTS.size(), row.cuts().size());
        assertThrows(IllegalStateException.class, () -> List.copyOf(row.cuts()));
    }

    @Test
    void onlyAnOlderSnapshotNeedsAQuery() {
        assertEquals(
                snapshot(200),
                AbridgedViews.complete(abridged().getLast(), query -> fail(query.toString())));
        Answer answer = new Answer.Snapshots(List.of(snapshot(2)));
        assertEquals(snapshot(2), AbridgedViews.complete(abridged().get(1), _ -> answer));
    }

    @Test
    void onlyADeletedSnapshotIsReportedAsMissing() {
        SnapshotRow row = abridged().getFirst();
        Map.of(
                        ErrorCode.NOT_FOUND,
                        new Answer.Snapshots(List.of()),
                        ErrorCode.UNAVAILABLE,
                        new Answer.Rejected(ErrorCode.UNAVAILABLE, "slow"))
                .forEach((code, answer) ->
                        assertEquals(
                                code,
                                assertThrows(
                                                StorageException.class,
                                                () -> AbridgedViews.complete(row, _ -> answer))
                                        .code()));
    }

    @Test
    void storedPointsAreDecodedOnceAndOnlyWhenUsed() {
        byte[] stored = RowMessages.toBytes(SnapshotRow.class, snapshot(7));
        List<Integer> decoded = new ArrayList<>();
        SnapshotRow row =
                StoredSnapshots.decode(
                        stored,
                        bytes -> {
                            SnapshotRow parsed =
                                    RowMessages.fromBytes("snapshots", SnapshotRow.class, bytes);
                            decoded.add(parsed.cuts().size());
                            return parsed;
                        });
        assertTrue(row.asDeleted().taken());
        assertEquals(List.of(1), decoded);
        assertEquals(snapshot(7), row);
        assertEquals(List.of(1, 1024), decoded);
        assertInstanceOf(
                ExtentCuts.class,
                RowMessages.fromBytes("snapshots", SnapshotRow.class, stored).cuts());
    }
}
