package io.ashlar.ops.cli;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static io.ashlar.ops.testing.MemoryCluster.spaceReport;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.DeviceGrowth;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Schema;
import io.ashlar.ops.health.ClusterTables;
import io.ashlar.ops.health.Explanation;
import io.ashlar.ops.health.ServerDiagnosis;
import io.ashlar.ops.health.VolumeDiagnosis;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the warnings before an outage, and their advice, against an in-memory metadata group. */
class WarningsCliTest extends CommandRunner {

    private static final long GIB = 1L << 30;
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final DeviceId DEVICE = new DeviceId(new UUID(4, 1));

    private long now = 1_800_000_000_000L;
    private final MemoryCluster catalog = new MemoryCluster(() -> now);

    @BeforeEach
    void oneServer() {
        connectTo(catalog);
        catalog.register(1, "s1", "zone", device(1, "/disk", 1000 * GIB));
        catalog.heartbeat(1, MemoryCluster.CURRENT);
    }

    private List<Problem> problems() {
        return catalog.servers().problems();
    }

    private List<String> kinds() {
        return problems().stream().map(Problem::kind).toList();
    }

    private void report(DaemonName.Kind kind, String name, boolean authority, long days) {
        CertificateExpiry expiry =
                new CertificateExpiry("/tls/file.pem", authority, now + days * DAY);
        assertEquals(
                new Answer.Done(),
                catalog.submit(
                        new Command.ReportCertificates(
                                new DaemonName(kind, name), List.of(expiry))));
    }

    @Test
    void theAdviceReplacesAnExpiringTokenWithAnEqualOne() {
        succeeds(
                "token create ci --role volumes --prefix ci- --quota-bytes 4097MiB --quota-volumes 3 --quota-snapshots 9 --quota-snapshot-bytes 0");
        TokenRow old = catalog.tables().tokens().rows().getFirst();
        now += 75 * DAY;
        assertEquals(List.of(), kinds());
        now += 2 * DAY;
        assertEquals(List.of(ProblemKind.TOKEN_EXPIRING.id()), kinds());

        advisedCommands(problems().getFirst().message()).forEach(this::succeeds);

        assertEquals(List.of(), kinds());
        TokenRow next = catalog.tables().tokens().rows().getFirst();
        assertEquals(old.storage(), next.storage());
        assertEquals(
                List.of("ci-2", old.role(), old.prefix(), old.quota(), now + 90 * DAY),
                List.of(
                        next.name(),
                        next.role(),
                        next.prefix(),
                        next.quota(),
                        next.expiresAtMillis()));
    }

    @Test
    void aTokenCausesAWarningOnlyIfItIsLongLivedAndNearItsExpiry() {
        succeeds("token create hour --role viewer --expires 1h");
        succeeds("token create week --role viewer --expires 7d");
        succeeds("token create long --role viewer --expires 12d");
        for (int day = 0; day < 25; day++, now += DAY) {
            assertEquals(
                    day > 9 && day < 19 ? List.of("long") : List.of(),
                    problems().stream().map(Problem::subject).toList(),
                    "day " + day);
        }
    }

    @Test
    void anExpiredCertificateIsTheCauseOfAServerThatIsDown() {
        succeeds("volume create db --size 1GiB --mirrors 1");
        report(DaemonName.Kind.SERVER, "s1", false, 1);
        assertEquals(List.of(ProblemKind.CERTIFICATE_EXPIRING.id()), kinds());
        catalog.expire(1);
        now += 10 * DAY;

        ClusterTables cluster = ClusterTables.ask(catalog);
        VolumeView db = catalog.volume("db");
        for (Explanation explanation :
                List.of(
                        ServerDiagnosis.ask(
                                catalog,
                                catalog.process(1).server(),
                                cluster,
                                List.of(db.volume().id())),
                        VolumeDiagnosis.ask(catalog, db, cluster))) {
            String text = explanation.toString();
            assertTrue(
                    text.contains(
                            "the certificate /tls/file.pem of server 's1' expired at 2027-01-16T08:00:00Z"),
                    text);
            assertFalse(text.contains("network"), text);
        }

        catalog.submit(new Command.ReturnServer(catalog.process(1).server(), 1));
        report(DaemonName.Kind.SERVER, "s1", false, 365);
        assertEquals(List.of(), kinds());
    }

    @Test
    void aSharedAuthorityIsOneProblemUntilEachDaemonHasReloaded() {
        report(DaemonName.Kind.SERVER, "s1", true, 29);
        report(DaemonName.Kind.RUNNER, "s1", true, 29);
        assertEquals(List.of(ProblemKind.CERTIFICATE_EXPIRING.id()), kinds());
        report(DaemonName.Kind.SERVER, "s1", true, 31);
        assertTrue(problems().getFirst().message().endsWith("(runner 's1')"), problems()::toString);
        report(DaemonName.Kind.RUNNER, "s1", true, 31);
        assertEquals(List.of(), kinds());
    }

    @Test
    void aStoppedDaemonIsForgottenSoonUnlessAnExpiryHasCutItOff() {
        report(DaemonName.Kind.API, "stopped", false, 5);
        report(DaemonName.Kind.RUNNER, "cut-off", false, 0);
        report(DaemonName.Kind.SERVER, "removed", false, 0);
        now += DAY / 2;
        assertEquals(
                List.of("ashlar-runner:cut-off"),
                problems().stream().map(Problem::subject).toList());
        now += DAY;
        report(DaemonName.Kind.API, "new", false, 5);
        assertEquals(1, catalog.tables().table(Schema.CERTIFICATES).rows().size());
    }

    private void heartbeat(long freeBytes, List<DeviceGrowth> growth) {
        ServerReport report = spaceReport("", 1, 1000 * GIB - freeBytes, freeBytes);
        catalog.heartbeat(1, report.withLoad(ServerLoad.NONE.withGrowth(growth)));
    }

    @Test
    void freeingTheAdvisedSpaceEndsTheWarningOfAFillingDevice() {
        heartbeat(250 * GIB, List.of());
        assertEquals(List.of(), kinds());
        List<DeviceGrowth> growth = List.of(new DeviceGrowth(DEVICE, 100 * GIB));
        heartbeat(250 * GIB, growth);
        String message = problems().getFirst().message();
        Matcher advice = Pattern.compile("full in 2.5 days.*free at least (\\S+)").matcher(message);
        assertTrue(advice.find(), message);

        heartbeat(250 * GIB + ByteSize.parse(advice.group(1)).bytes(), growth);

        assertEquals(List.of(), kinds());
    }

    @Test
    void aDeviceThatIsLowOnSpaceWarnsWithoutAKnownRate() {
        heartbeat(150 * GIB, List.of());
        assertEquals(List.of(), kinds());

        heartbeat(149 * GIB, List.of());

        assertEquals(List.of("device-filling"), kinds());
        String message = problems().getFirst().message();
        assertTrue(
                message.matches(".*only 149GiB free.*at least 1GiB.*its largest users.*"), message);
    }
}
