package io.ashlar.ops.api;

import static io.ashlar.ops.testing.MemoryCluster.registration;
import static io.ashlar.ops.testing.MemoryCluster.spaceReport;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.OfferedDevice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests how the API shows the leader's model of health. */
class HealthApiTest {

    private static final long GIB = 1L << 30;

    @AutoClose private final TestApi api;

    HealthApiTest(@TempDir Path store) {
        api = new TestApi(store);
        for (int number = 1; number <= 3; number++) {
            report(number, 500 * GIB);
        }
        api.admin.send("POST /v1/volumes {'name':'db','size':1048576}").expect(201);
    }

    private void report(int number, long freeBytes) {
        DeviceId device = new DeviceId(new UUID(4, number));
        ServerReport report =
                spaceReport("1", number, GIB, freeBytes)
                        .withLevel(ServerReport.LEVEL)
                        .withLoad(
                                ServerLoad.NONE.withDeviceChecks(
                                        new DeviceChecks(List.of(device), List.of(), List.of())));
        api.cluster.heartbeat(number, report);
    }

    private JsonNode get(String path) {
        return api.admin.send("GET /v1/" + path).expect(200);
    }

    @Test
    void aFullDeviceIsNotHealthy() {
        assertTrue(get("health").get("healthy").asBoolean());
        assertEquals(2, get("volumes/db").at("/condition/toleratedFailures").asInt());
        report(2, 0);
        assertFalse(get("health").get("healthy").asBoolean());
        assertEquals(1, get("health").get("volumesUnwritable").asInt());
        assertEquals("no", get("volumes/db").at("/condition/writable").asString());
        assertEquals("device-full", get("volumes").at("/items/0/condition/causes/0").asString());
    }

    @Test
    void aWarningOfALaterOutageIsListedButHealthy() {
        CertificateExpiry soon =
                new CertificateExpiry(
                        "/tls/cert.pem",
                        false,
                        System.currentTimeMillis() + Duration.ofDays(1).toMillis());
        api.cluster.submit(
                new Command.ReportCertificates(
                        new DaemonName(DaemonName.Kind.SERVER, "server-1"), List.of(soon)));
        assertEquals("certificate-expiring", get("health").at("/problems/0/kind").asString());
        assertTrue(get("health").get("healthy").asBoolean());

        CertificateExpiry expiredAuthority = new CertificateExpiry("/tls/ca.pem", true, -1);
        api.cluster.submit(
                new Command.ReportCertificates(
                        new DaemonName(DaemonName.Kind.SERVER, "server-1"),
                        List.of(expiredAuthority)));
        assertFalse(get("health").get("healthy").asBoolean());
    }

    @Test
    void aVolumeWithoutABackupIsListedAndLeavesTheClusterHealthy() {
        assertEquals("no-backup", get("health").at("/reminders/0/kind").asString());
        assertEquals(0, get("health").get("problems").size());
        assertTrue(get("health").get("healthy").asBoolean());
    }

    @Test
    void aServerThatHasNotReportedIsNotHealthy() {
        ServerId server = new ServerId("server-2");
        api.cluster.submit(new Command.ExpireServer(server, 2));
        OfferedDevice disk = new OfferedDevice(new DeviceId(new UUID(4, 2)), "/disk", 1L << 40);
        api.cluster.submit(registration(2, 20, "zone-2", disk));
        assertFalse(get("health").get("healthy").asBoolean());
        assertEquals("[\"server-2\"]", get("health").get("serversUnknown").toString());
        assertEquals("unknown", get("volumes/db").at("/condition/writable").asString());
    }

    @Test
    void aHostWithOnePathIsShownAndKeepsIt() {
        for (int number = 1; number <= 3; number++) {
            api.cluster.submit(
                    new Command.AdvertiseNvme(
                            new Holder(new ServerId("server-" + number), number),
                            Optional.of(new HostPort("127.0.0.1", 4420 + number))));
        }
        api.admin.send("POST /v1/volumes/db/publications {'node':'nqn.host'}").expect(201);
        String paths = "/items/0/nvme/hostPaths";
        assertEquals("unknown", get("volumes/db/publications").at(paths + "/state").asString());
        HostSubsystem key =
                new HostSubsystem(
                        "nqn.host",
                        new VolumeId(get("volumes/db").get("id").asLong()),
                        Optional.empty());
        for (int poll = 0; poll < 2; poll++) {
            api.cluster.pass(KnownPaths.GRACE_PERIOD);
            for (int number = 1; number <= 3; number++) {
                List<NvmeConnection> connected =
                        number == 1
                                ? List.of(new NvmeConnection(key, true, false, false, false, false))
                                : List.of();
                api.cluster.ask(
                        new Query.ReportPaths(
                                new ServerId("server-" + number),
                                number,
                                0,
                                connected,
                                List.of(),
                                true));
            }
            assertEquals(poll == 0, get("health").get("healthy").asBoolean());
        }
        assertEquals("host-paths", get("health").at("/problems/0/kind").asString());
        assertEquals(
                List.of("live", "missing", "missing"),
                get("volumes/db/publications")
                        .at(paths + "/paths")
                        .findValuesAsString("state")
                        .stream()
                        .sorted()
                        .toList());
        api.admin.send("PUT /v1/servers/server-1/drain {'draining':true}").expect(409);
        api.admin.send("PUT /v1/servers/server-1/drain?force=true {'draining':true}").expect(200);
    }
}
