package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceGrowth;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.proto.Requests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Checks the messages about space against the bytes that their first version wrote. */
class SpaceCodecTest {

    private static final HexFormat HEX = HexFormat.of();

    @Test
    void aDemandKeepsItsBytes() throws IOException {
        SpaceDemand demand =
                new SpaceDemand(
                        List.of(new SpaceDemand.Flatten(new VolumeId(1), List.of(2L, 3L), true)),
                        List.of(new SpaceDemand.RefusedCopy(new MirrorId(4), true)));
        ServerReport report = ServerReport.NONE.withLoad(ServerLoad.NONE.withDemand(demand));
        String golden = "2213b20e10" + "0a080801120202031801" + "120408041001";

        assertEquals(
                golden,
                HEX.formatHex(
                        RecordMapper.encode(report, Requests.ServerReport.class).toByteArray()));
        assertEquals(
                report,
                RecordMapper.decode(
                        Requests.ServerReport.parseFrom(HEX.parseHex(golden)), ServerReport.class));
    }

    @Test
    void theQueryKeepsItsBytes() {
        Ask ask = new Ask.Of(new Query.ShowSpace(new ServerId("s1")));
        String golden = "b20e027331";

        assertEquals(golden, HEX.formatHex(QueryCodec.toBytes(ask)));
        assertEquals(ask, QueryCodec.fromBytes(ByteBuffer.wrap(HEX.parseHex(golden))));
    }

    @Test
    void theGrantsKeepTheirBytes() {
        MirrorReservation reservation =
                new MirrorReservation(new DeviceId(new UUID(1, 2)), new MirrorId(3), 5, 4);
        Reply reply =
                new Reply.Answered(
                        new Answer.Space(
                                List.of(reservation),
                                Map.of(new VolumeId(6), 7L),
                                List.of(),
                                false));
        String golden =
                "0a25b20e22"
                        + "0a1a0a12090100000000000000110200000000000000100318052004"
                        + "120408061007";

        assertEquals(golden, HEX.formatHex(ReplyCodec.toBytes(reply)));
        assertEquals(reply, ReplyCodec.fromBytes(ByteBuffer.wrap(HEX.parseHex(golden))));
    }

    @Test
    void aRateOfGrowthKeepsItsBytes() throws IOException {
        ServerReport report =
                ServerReport.NONE.withLoad(
                        ServerLoad.NONE.withGrowth(
                                List.of(new DeviceGrowth(new DeviceId(new UUID(1, 2)), 5))));
        String golden = "2219920316" + "0a12090100000000000000110200000000000000" + "1005";
        assertEquals(
                golden,
                HEX.formatHex(
                        RecordMapper.encode(report, Requests.ServerReport.class).toByteArray()));
        assertEquals(
                report,
                RecordMapper.decode(
                        Requests.ServerReport.parseFrom(HEX.parseHex(golden)), ServerReport.class));
    }

    @Test
    void theAwaitedMirrorsKeepTheirBytes() {
        Reply reply =
                new Reply.Answered(
                        new Answer.Space(List.of(), Map.of(), List.of(new MirrorId(3)), true));
        String golden = "0a08b20e05" + "1a0103" + "2001";

        assertEquals(golden, HEX.formatHex(ReplyCodec.toBytes(reply)));
        assertEquals(reply, ReplyCodec.fromBytes(ByteBuffer.wrap(HEX.parseHex(golden))));
    }

    @Test
    void aFullFileSystemKeepsItsBytes() throws IOException {
        SpaceDemand demand =
                new SpaceDemand(
                        List.of(), List.of(), List.of(new DeviceId(new UUID(1, 2))), List.of());
        ServerReport report = ServerReport.NONE.withLoad(ServerLoad.NONE.withDemand(demand));
        String golden = "2217b20e14" + "1a12090100000000000000110200000000000000";

        assertEquals(
                golden,
                HEX.formatHex(
                        RecordMapper.encode(report, Requests.ServerReport.class).toByteArray()));
        assertEquals(
                report,
                RecordMapper.decode(
                        Requests.ServerReport.parseFrom(HEX.parseHex(golden)), ServerReport.class));
    }
}
