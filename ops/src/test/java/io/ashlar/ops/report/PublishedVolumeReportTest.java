package io.ashlar.ops.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.action.volume.VolumePublication;
import io.ashlar.ops.cluster.MetadataRequests;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests what {@code volume show} says about a read-only publication during an upgrade. */
class PublishedVolumeReportTest {

    private static final ServerId SERVER = new ServerId("s1");

    private final Catalog catalog =
            new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), () -> 1_000);
    private final MetadataRequests metadata = MetadataRequests.over(catalog);

    private void runs(int abilities) {
        catalog.ask(new Query.Heartbeat(SERVER, 1, ServerReport.NONE.withAbilities(abilities)));
    }

    private VolumeReport show() {
        return VolumeReport.of(metadata.volume("db")).withEnforcement(catalog);
    }

    @Test
    void namesAServerThatDoesNotEnforceIt() {
        catalog.submit(
                new Command.RegisterServer(
                        SERVER,
                        new UUID(3, 1),
                        1,
                        "zone",
                        new HostPort("host", 7000),
                        new HostPort("host", 8000),
                        List.of(
                                new Command.OfferedDevice(
                                        new DeviceId(new UUID(4, 1)), "/disk", 1L << 40))));
        runs(ServerReport.ENCRYPTION);
        catalog.submit(
                new Command.CreateVolume(new UUID(5, 5), "db", 1 << 20, 0, new VolumePolicy(1, 1)));
        String export = new VolumePublication(metadata, "db").publish("node:a", true, false);

        assertEquals(
                List.of(new VolumeReport.Publication("node:a", export, true)),
                show().publications());
        assertTrue(show().text().contains("until they are upgraded: s1"), show()::text);

        runs(ServerReport.ABILITIES);
        assertEquals(List.of(), show().readOnlyNotEnforcedBy());
    }
}
