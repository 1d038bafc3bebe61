package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** {@link GoldenTest} checks the bytes of every mapped kind. This class checks what is refused. */
class RecordMapperTest {

    private static final String ID = new UUID(1, 2).toString();

    record Misnamed(long volume, long size) {}

    record Mistyped(String volume, long sizeBytes) {}

    private static ErrorCode refusal(Requests.Command.Builder command) {
        ByteBuffer bytes = ByteBuffer.wrap(command.build().toByteArray());
        return assertThrows(StorageException.class, () -> CommandCodec.fromBytes(bytes)).code();
    }

    @Test
    void aRecordsOwnCheckRefusesTheBytes() {
        assertEquals(
                ErrorCode.CORRUPT,
                refusal(Requests.Command.newBuilder().setExitMaintenance("Not A Name")));
        assertEquals(
                ErrorCode.CORRUPT,
                refusal(Requests.Command.newBuilder().setReleaseHold("no UUID")));
    }

    @Test
    void refusesAMapWithAKeyTwice() {
        Rows.Label label = Rows.Label.newBuilder().setKey("tier").build();
        Requests.Command.Builder command = Requests.Command.newBuilder();
        command.getSetLabelsBuilder().setVolume("db").addSet(label).addSet(label);

        assertEquals(ErrorCode.CORRUPT, refusal(command));
    }

    @Test
    void refusesAConstantOfALaterVersion() {
        Requests.Command.Builder named = Requests.Command.newBuilder();
        named.getEndRewriteBuilder().setVolume(1).setAttempt(ID).setEnd("POSTPONED");
        Requests.Command.Builder numbered = Requests.Command.newBuilder();
        numbered.getAdvanceSnapshotBuilder().setVolume(1).setSnapshot(2).setStageValue(99);

        assertEquals(ErrorCode.WRONG_VERSION, refusal(named));
        assertEquals(ErrorCode.WRONG_VERSION, refusal(numbered));
    }

    @Test
    void ignoresAFieldOfALaterVersion() {
        // grow_volume with volume 1, size 1, and field 99
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex("7a0708011002980601"));

        assertEquals(new Command.GrowVolume(new VolumeId(1), 1), CommandCodec.fromBytes(bytes));
    }

    @Test
    void refusesARecordThatDoesNotFitItsMessage() {
        assertThrows(
                IllegalStateException.class,
                () -> RecordMapper.conversion(Misnamed.class, Requests.GrowVolume.class));
        assertThrows(
                IllegalStateException.class,
                () -> RecordMapper.conversion(Mistyped.class, Requests.GrowVolume.class));
    }
}
