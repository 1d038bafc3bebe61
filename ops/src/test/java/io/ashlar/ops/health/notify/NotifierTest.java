package io.ashlar.ops.health.notify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.Delivery.Announced;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.report.Warning;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a notifier over a catalog of three servers, with simulated time and deliveries. */
final class NotifierTest {

    private static final long SECOND = 1_000_000_000L;

    private long now;
    private final Catalog catalog =
            new Catalog(
                    new ClusterId(new UUID(1, 2)),
                    Duration.ofSeconds(2),
                    () -> 1_800_000_000_000L + now / 1_000_000);
    private final CatalogPeer peer = new CatalogPeer(catalog, catalog.tables());
    private final Map<String, List<String>> delivered = new HashMap<>();
    private final Set<String> hanging = new HashSet<>();
    private final Set<String> refusing = new HashSet<>();
    private boolean mailboxClosed;
    private final List<Message> messages = new ArrayList<>();
    private final Path directory;
    private Notifier notifier;

    NotifierTest(@TempDir Path directory) {
        this.directory = directory;
        notifier = newLeader();
        for (int n = 1; n <= 3; n++) {
            HostPort address = new HostPort("127.0.0.1", 1000 + n);
            submit(
                    new Command.RegisterServer(
                            server(n),
                            new UUID(2, n),
                            1,
                            "zone",
                            address,
                            address,
                            List.of(
                                    new Command.OfferedDevice(
                                            new DeviceId(new UUID(3, n)), "/disk", 1L << 40))));
            catalog.ask(
                    new Query.Heartbeat(
                            server(n), 1, ServerReport.NONE.withLevel(ServerReport.LEVEL)));
        }
        for (String name : List.of("db", "web")) {
            submit(
                    new Command.CreateVolume(
                            UUID.randomUUID(), name, 1 << 20, 0, new VolumePolicy(3, 1)));
        }
        add("admins", ReceiverSettings.Kind.WEBHOOK);
        assertEquals(List.of("test message"), after(1));
    }

    private static ServerId server(int n) {
        return new ServerId("s" + n);
    }

    private Notifier newLeader() {
        return new Notifier("m1", directory, peer, Optional::empty, this::deliver);
    }

    private Future<?> deliver(ReceiverSettings settings, Message message) {
        String name = URI.create(settings.url()).getHost();
        if (hanging.contains(name)) {
            return new CompletableFuture<>();
        }
        if (refusing.contains(name)) {
            return CompletableFuture.failedFuture(new IOException("550 no\r\nsuch user"));
        }
        messages.add(message);
        delivered
                .computeIfAbsent(name, _ -> new ArrayList<>())
                .add(message.title().replace("[Ashlar] ", ""));
        return mailboxClosed
                ? CompletableFuture.failedFuture(new Sender.PartialDelivery(List.of("ops"), "550"))
                : CompletableFuture.completedFuture(message);
    }

    private void submit(Command command) {
        Answer answer = catalog.submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
    }

    private void add(String name, ReceiverSettings.Kind kind) {
        submit(
                new Command.AddReceiver(
                        new ReceiverSettings(
                                        kind, "http://" + name + "/", List.of(), "", "", "", "", 60)
                                .toRow(name, Optional.empty())));
    }

    private void down(int n) {
        submit(new Command.ExpireServer(server(n), 1));
    }

    private void up(int n) {
        submit(new Command.ReturnServer(server(n), 1));
    }

    /** Lets time pass, and returns the titles that "admins" has got meanwhile. */
    private List<String> after(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            notifier.poll(now);
        }
        return taken("admins");
    }

    private List<String> taken(String receiver) {
        return Objects.requireNonNullElse(delivered.remove(receiver), List.of());
    }

    @Test
    void aVolumeWithoutABackupIsAnnouncedAfterADayOfItsOwn() {
        assertEquals(List.of(), after(60));
        now += 23 * 3600 * SECOND;
        assertEquals(List.of(), after(60));
        submit(new Command.SetLabels("db", Map.of("backup", "none"), Set.of()));
        assertEquals(List.of(), after(60));
        now += 23 * 3600 * SECOND;
        assertEquals(List.of(), after(60), "'web' might have been created just now");
        now += 3600 * SECOND;
        assertEquals(List.of("no-backup"), after(60));

        notifier = newLeader();
        assertEquals(List.of(), after(1000));
        submit(new Command.SetLabels("web", Map.of("backup", "none"), Set.of()));
        assertEquals(1, after(60).size());
        assertEquals("resolved", messages.getLast().status());
    }

    private List<String> failures() {
        return ((Answer.Status) catalog.ask(new Query.ShowStatus()))
                .problems().stream()
                        .filter(problem -> problem.is(ProblemKind.RECEIVER_FAILING))
                        .map(Problem::message)
                        .toList();
    }

    @Test
    void aFailureAndItsEndAreOneMessageEachWhoeverLeads() {
        down(3);
        assertEquals(List.of("server-down (s3) and 1 more"), after(30));
        notifier = newLeader();
        assertEquals(List.of(), after(600));
        up(3);
        assertEquals(List.of(), after(5));
        notifier = newLeader();
        assertEquals(List.of("resolved: server-down (s3) and 1 more"), after(600));
    }

    @Test
    void aDeadServerWithAThousandVolumesIsOneMessage() {
        for (int n = 0; n < 998; n++) {
            submit(
                    new Command.CreateVolume(
                            UUID.randomUUID(), "v" + n, 1 << 20, 0, new VolumePolicy(3, 1)));
        }
        down(3);
        assertEquals(List.of("server-down (s3) and 1 more"), after(300));
        assertTrue(
                messages.getLast().text().contains("1000 volumes are degraded"),
                messages.getLast()::text);
        up(3);
        assertEquals(List.of("resolved: server-down (s3) and 1 more"), after(300));
    }

    @Test
    void aShortRestartIsNoNews() {
        down(3);
        assertEquals(List.of(), after(10));
        up(3);
        assertEquals(List.of(), after(600));
    }

    @Test
    void aDeliveryIsNotRepeatedWhileItCannotBeRecorded() {
        peer.losesProposals = true;
        down(3);
        assertEquals(1, after(300).size());
        peer.losesProposals = false;
        after(1);
        notifier = newLeader();
        assertEquals(List.of(), after(300));
    }

    @Test
    void maintenanceIsSilentUntilAnotherServerFails() {
        submit(
                new Command.EnterMaintenance(
                        server(3), Duration.ofHours(1), MaintenanceWindow.Check.NONE));
        down(3);
        assertEquals(List.of(), after(600));
        down(2);
        assertEquals(List.of("server-down (s2) and 3 more"), after(30));
    }

    @Test
    void maintenanceDoesNotEndAnAnnouncedProblem() {
        down(3);
        assertEquals(1, after(30).size());
        submit(
                new Command.EnterMaintenance(
                        server(3), Duration.ofHours(1), MaintenanceWindow.Check.NONE));
        assertEquals(List.of(), after(600));
    }

    @Test
    void aPeerWithoutALeaderReportsTheLostQuorum() {
        peer.leads = false;
        down(3);
        assertEquals(
                List.of(), after(60), "a follower leaves the cluster's problems to the leader");
        peer.knowsLeader = false;
        assertEquals(List.of("no-quorum (m1)"), after(600));
        peer.knowsLeader = true;
        assertEquals(List.of("resolved: no-quorum (m1)"), after(600));
    }

    @Test
    void aPeerWithoutWhichTheGroupGoesOnReportsNoLostQuorum() {
        peer.leads = false;
        peer.knowsLeader = false;
        peer.leftOut = true;
        assertEquals(List.of(), after(600));
    }

    @Test
    void aLostQuorumAndItsEndAreReportedAcrossRestarts() {
        down(3);
        after(30);
        Warning degraded = messages.getLast().open().getLast();
        assertEquals("unreachable", degraded.causes().orElseThrow().getFirst().kind());
        peer.leads = false;
        peer.knowsLeader = false;
        peer.hasAppliedLog = false;
        notifier = newLeader();
        assertEquals(List.of("no-quorum (m1)"), after(60));
        notifier = newLeader();
        assertEquals(List.of(), after(60));

        peer.knowsLeader = true;
        peer.hasAppliedLog = true;

        assertEquals(List.of("resolved: no-quorum (m1)"), after(60));
        assertEquals(
                List.of("server-down", "degraded"),
                messages.getLast().open().stream().map(Warning::kind).toList());

        assertFalse(messages.getLast().text().contains("No problem is left"));
    }

    @Test
    void aProblemDoesNotEndBecauseTheStatusCannotShowIt() {
        for (int n = 0; n <= ProblemKind.MAX_LISTED; n++) {
            submit(
                    new Command.CreateVolume(
                            UUID.randomUUID(), "v" + n, 1 << 20, 0, new VolumePolicy(3, 1)));
        }
        List.of(1, 2, 3).forEach(this::down);

        Situation situation =
                Situation.of(
                        (Answer.Status) catalog.ask(new Query.ShowStatus()),
                        (Answer.Servers) catalog.ask(new Query.ListServers()),
                        List.of());

        assertTrue(situation.hidden().test(new Announced("unavailable", "web")));
        assertTrue(situation.hidden().test(new Announced("device-full", "s1:/disk")));
        assertFalse(situation.hidden().test(new Announced("device-full", "removed:/disk")));
    }

    @Test
    void aDamagedFileOfReceiversIsIgnored() throws IOException {
        Files.writeString(directory.resolve("notifications.json"), "{}");
        peer.leads = false;
        peer.knowsLeader = false;
        notifier = newLeader();

        assertEquals(List.of("no-quorum (m1)"), after(60));
    }

    @Test
    void aLostPingIsRepeatedBeforeItsPeriodEnds() {
        add("site", ReceiverSettings.Kind.WATCHDOG);
        refusing.add("site");
        after(2);
        refusing.clear();

        after(20);

        assertEquals(1, taken("site").size());
    }

    @Test
    void aReceiverThatHangsDelaysNoOtherAndIsAProblem() {
        add("chat", ReceiverSettings.Kind.SLACK);
        after(2);
        taken("chat");
        hanging.add("chat");
        down(3);
        assertEquals(List.of("server-down (s3) and 1 more"), after(20));
        assertEquals(List.of("receiver-failing (chat)"), after(60));
        assertTrue(failures().getFirst().contains("no answer within 20 s"), failures()::toString);
        hanging.clear();
        assertEquals(List.of("resolved: receiver-failing (chat)"), after(600));
        assertEquals(List.of("server-down (s3) and 1 more"), taken("chat"));
    }

    @Test
    void aFailedReceiverIsRetriedEvenIfItsMessageIsObsolete() {
        refusing.add("admins");
        down(3);
        after(30);
        assertTrue(failures().getFirst().contains("(550 no such user)"), failures()::toString);
        up(3);
        after(600);
        refusing.clear();
        assertEquals(List.of("notifications arrive again"), after(600));
        assertEquals(List.of(), failures());
    }

    @Test
    void aMessageThatSomeRecipientsHaveIsNotRepeated() {
        mailboxClosed = true;
        down(3);
        assertEquals(List.of("server-down (s3) and 1 more"), after(600));
        assertTrue(failures().getFirst().contains("not delivered to [ops]"), failures()::toString);
        mailboxClosed = false;
        up(3);
        assertEquals(List.of("resolved: server-down (s3) and 1 more"), after(600));
        assertEquals(List.of(), failures());
    }

    @Test
    void aWatchdogIsPingedOnlyByALeader() {
        add("site", ReceiverSettings.Kind.WATCHDOG);
        down(3);
        after(170);
        assertEquals(3, taken("site").size());
        peer.leads = false;
        peer.knowsLeader = false;
        after(600);
        assertEquals(List.of(), taken("site"));
    }
}
