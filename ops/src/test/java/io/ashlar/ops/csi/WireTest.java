package io.ashlar.ops.csi;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.ops.csi.message.AccessMode;
import io.ashlar.ops.csi.message.Capability;
import io.ashlar.ops.csi.message.ControllerCalls.CreateVolume;
import io.ashlar.ops.csi.message.ControllerCalls.OneVolume;
import io.ashlar.ops.csi.message.Messages;
import io.ashlar.ops.csi.message.Volume;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that the records are wire-compatible with the messages of the CSI specification. */
class WireTest {

    /** The output of {@code protoc --encode=csi.v1.CreateVolumeRequest}. */
    private static final String BYTES =
            "0a0570766332301203088008" + "1a0c1206" + "0a0465787434" + "1a020801";

    private static final CreateVolume REQUEST =
            new CreateVolume(
                    "pvc20",
                    Optional.of(new Volume.Range(1024, 0)),
                    List.of(
                            new Capability(
                                    Optional.empty(),
                                    Optional.of(new Capability.Mount("ext4", List.of(), "")),
                                    Optional.of(
                                            new Capability.Access(AccessMode.SINGLE_NODE_WRITER)))),
                    Map.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of());

    @Test
    void encodesAsTheSpecificationsMessage() {
        assertEquals(BYTES, HexFormat.of().formatHex(Messages.encode(REQUEST)));
        assertEquals(REQUEST, Messages.decode(CreateVolume.class, HexFormat.of().parseHex(BYTES)));
    }

    @Test
    void unknownFieldsAndValuesAreSkipped() {
        byte[] later = HexFormat.of().parseHex("0a0161" + "a006ff01" + "aa060178");
        assertEquals(new OneVolume("a"), Messages.decode(OneVolume.class, later));
        byte[] mode = HexFormat.of().parseHex("0863");
        assertEquals(AccessMode.UNKNOWN, Messages.decode(Capability.Access.class, mode).mode());
    }

    @Test
    void mapsSurviveARoundTrip() {
        Volume volume = new Volume(-1, "v", Map.of("a", "1", "b", ""), Optional.empty(), List.of());
        assertEquals(volume, Messages.decode(Volume.class, Messages.encode(volume)));
        assertArrayEquals(new byte[0], Messages.encode(new OneVolume("")));
    }

    @Test
    void rejectsMalformedMessages() {
        for (String bytes : List.of("0a05", "0a02c328", "07", "ffffffffffffffffffffff")) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> Messages.decode(OneVolume.class, HexFormat.of().parseHex(bytes)),
                    bytes);
        }
    }
}
