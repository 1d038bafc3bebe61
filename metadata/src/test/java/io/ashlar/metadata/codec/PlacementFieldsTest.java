package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.HostKeyStatus;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.proto.Rows;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Golden vectors for device classes, the rules for mirrors, and a server's load. */
class PlacementFieldsTest {

    private static final HexFormat HEX = HexFormat.of();
    private static final Optional<DeviceClass> HDD = Optional.of(new DeviceClass("hdd"));
    private static final String DEVICE_ID = "0a12090d00000000000000110100000000000000";

    @Test
    void aPolicyKeepsItsBytes() throws IOException {
        VolumePolicy policy =
                new VolumePolicy(3, 1).withDeviceClass(HDD).withStrictZones(true).withMinCopies(2);
        String golden = "080310013a0368646440014802";
        assertEquals(
                golden,
                HEX.formatHex(RecordMapper.encode(policy, Rows.Policy.class).toByteArray()));
        assertEquals(
                policy,
                RecordMapper.decode(
                        Rows.Policy.parseFrom(HEX.parseHex(golden)), VolumePolicy.class));
    }

    @Test
    void aDeviceKeepsItsBytes() throws IOException {
        DeviceRow row =
                new DeviceRow(
                                Cluster.device(1),
                                Cluster.server(1),
                                "/",
                                9,
                                DeviceState.ONLINE,
                                DeviceGeneration.NONE)
                        .assigned(HDD.orElseThrow(), DeviceClass.Source.CONFIGURATION)
                        .withDraining(true);
        String golden = DEVICE_ID + "12087365727665722d311a012f200928013a0368646440014a03686464";
        assertEquals(
                golden,
                HEX.formatHex(RecordMapper.encode(row, Rows.DeviceRow.class).toByteArray()));
        assertEquals(
                row,
                RecordMapper.decode(
                        Rows.DeviceRow.parseFrom(HEX.parseHex(golden)), DeviceRow.class));
    }

    @Test
    void aLoadKeepsItsBytes() throws IOException {
        ServerReport report =
                ServerReport.NONE.withLoad(
                        new ServerLoad(
                                List.of(
                                        new ServerLoad.DeviceLatency(
                                                Cluster.device(1), 2, 3, 4, 5)),
                                List.of(new ServerLoad.MirrorSize(new MirrorId(6), 7)),
                                true,
                                List.of(new UnreadableRange(new VolumeId(8), 9, 10, true)),
                                SpaceDemand.NONE,
                                Optional.empty(),
                                Optional.empty(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                Optional.empty(),
                                HostKeyStatus.NONE,
                                false,
                                Optional.empty(),
                                Optional.empty()));
        String golden =
                "22310a1c"
                        + DEVICE_ID
                        + "1002180320042805"
                        + "120408061007"
                        + "1801"
                        + "a20b08"
                        + "08081009180a2001";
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
    void anOpenNvmeTargetKeepsItsBytes() {
        ServerReport report = ServerReport.NONE.withLoad(ServerLoad.NONE.withNvmeOpen(true));
        assertEquals(
                "2203c03601",
                HEX.formatHex(
                        RecordMapper.encode(report, Requests.ServerReport.class).toByteArray()));
        assertEquals(
                report,
                RecordMapper.decode(
                        RecordMapper.encode(report, Requests.ServerReport.class),
                        ServerReport.class));
    }
}
