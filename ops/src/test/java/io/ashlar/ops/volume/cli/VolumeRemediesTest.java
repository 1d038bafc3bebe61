package io.ashlar.ops.volume.cli;

import static io.ashlar.metadata.model.VolumeFault.Kind.HUNG;
import static io.ashlar.metadata.model.VolumeFault.Kind.NO_KEY;
import static io.ashlar.metadata.model.VolumeFault.Kind.NO_MIRROR;
import static io.ashlar.metadata.model.VolumeFault.Kind.NO_PARENT;
import static io.ashlar.metadata.model.VolumeFault.Kind.PARENT_OVERRIDDEN;
import static io.ashlar.metadata.model.VolumeFault.Kind.PARENT_STALE;
import static io.ashlar.metadata.model.VolumeFault.Kind.POWER_LOSS;
import static io.ashlar.metadata.model.VolumeFault.Kind.REWRITE;
import static io.ashlar.metadata.model.VolumeFault.Kind.SUSPECT;
import static io.ashlar.metadata.model.VolumeFault.Kind.TOO_FEW_COPIES;
import static io.ashlar.metadata.model.VolumeFault.Kind.UNREADABLE_BLOCK;
import static io.ashlar.metadata.model.VolumeFault.Kind.UNREPORTED;
import static io.ashlar.metadata.model.VolumeFault.Kind.WAITS_FOR_DEVICE;
import static io.ashlar.metadata.model.VolumeFault.Kind.WRITES_UNREPORTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.Liveness;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.StalledCopy;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.VolumeSources;
import io.ashlar.ops.cli.Remedies;
import io.ashlar.ops.testing.SampleRewrites;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Carries out the advice for volumes that are blocked, or may be. */
public class VolumeRemediesTest extends Remedies {

    /** Leaves the last writes only on the first of two mirrors, and returns its server. */
    private String loseTheLastWrites(String volume) {
        String first = site.holder(volume, 0);
        String second = site.holder(volume, 1);
        site.stop(second);
        site.write(volume, GIB);
        site.stop(first);
        site.start(second);
        return first;
    }

    private void override(Advice advice) {
        String command = advice.command("volume override");
        assertContains(ashlar(1, command), "Add --accept-loss");
        ashlar(command + " --accept-loss");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "explain", "explain db"})
    @Covers(faults = NO_MIRROR, problems = ProblemKind.UNAVAILABLE)
    void theServerWithTheLastWritesIsRestarted(String line) {
        create("db", 2);
        loseTheLastWrites("db");
        finding(line, line.equals("status") ? "is unavailable" : "is blocked")
                .perform(RESTART, site::start)
                .assertGone();
        assertHealthy();
    }

    @Test
    @Covers(
            faults = {VolumeFault.Kind.NO_SOURCE, VolumeFault.Kind.SOURCE},
            problems = ProblemKind.DATA_MISSING)
    void aVolumeDependsOnItsSourceAndARunnerUntilItIsAbandoned() {
        UUID id = new UUID(1, 1);
        site.coordinator.paused = true;
        site.submit(new Command.RegisterRunner(1, "runner"));
        site.submit(
                new Command.CreateFromSource(
                        new Command.CreateVolume(id, "vm", GIB, 0, new VolumePolicy(2, 1)),
                        id,
                        new RewriteSource(
                                RewriteSource.Kind.IMPORT, "nbd://host", "", GIB, "", "", false),
                        List.of(GIB),
                        List.of(GIB),
                        SourceProgress.initial(List.of())));
        Advice waiting = finding("explain vm", "no runner serves it");
        assertContains(ashlar(waiting.command("source list")), "waiting");

        VolumeId vm = VolumeSources.list(site).getFirst().row().volume();
        SourceRow.Claim claim = new SourceRow.Claim(1, id);
        site.submit(new Command.ClaimSource(vm, 0, claim));
        site.submit(
                new Command.ReportSource(
                        vm, claim, new SourceProgress(true, "", 0, List.of(), 0, List.of())));
        waiting.assertGone();

        Advice copying = finding("explain vm", "it is still copying its data");
        site.submit(new Command.SetLabels("vm", Map.of(Labels.RESTORING, id.toString()), Set.of()));
        ashlar("source abandon vm --accept-zeros");
        copying.assertGone();
        assertContains(ashlar(1, "source wait vm"), "was abandoned");
        assertEquals(Set.of(MissingData.LABEL), site.volume("vm").volume().labels().keySet());

        ashlar("volume rename vm partial");
        assertContains(ashlar(1, "source wait partial"), "was abandoned");
        site.submit(new Command.CreateVolume(new UUID(2, 2), "vm", GIB, 0, new VolumePolicy(2, 1)));
        ashlar("source wait vm");

        Advice missing = finding("status", "was abandoned");
        ashlar(missing.command("volume label"));
        missing.assertGone();
        ashlar("source wait partial");
    }

    @Test
    void aStaleMirrorIsPromoted() {
        create("db", 2);
        loseTheLastWrites("db");
        Advice advice =
                finding(finding("status", "is unavailable").command("explain"), "I/O is blocked");
        override(advice);
        advice.assertGone();
    }

    @Test
    void theServerOfAStaleMirrorIsNamedIfItIsDownToo() {
        create("db", 2);
        loseTheLastWrites("db");
        site.stop(site.holder("db", 1));
        finding("explain db", "I/O is blocked")
                .perform("permanently lost, start (server-\\d)", site::start);
        Advice advice = finding("explain db", "I/O is blocked");
        override(advice);
        advice.assertGone();
    }

    @Test
    void aVolumeWithoutAnotherMirrorIsDeleted() {
        create("db", 1);
        site.failDisk(site.holder("db", 0));
        site.replaceDisk(site.holder("db", 0));
        Advice advice = finding("explain", "is blocked");
        assertFalse(advice.text.contains("rebuild"), advice.text);
        advice.perform(
                "restore a backup to a new volume, and delete volume (\\w+)",
                name -> ashlar("volume delete " + name));
        finding("explain", "is blocked").run("volume purge db~1").assertGone();
    }

    @Test
    void aVolumeIsGivenUpOnlyIfAllItsMirrorsAreLost() {
        create("db", 2);
        site.stop("server-1", "server-2", "server-3");
        String explained = finding("explain", "is blocked").text;
        assertContains(explained, "are all permanently lost");
        assertFalse(explained.contains("If it is permanently lost"), explained);
    }

    @Test
    void serversThatFailedTogetherAreRestarted() {
        create("db", 3);
        site.stop("server-1", "server-2", "server-3");
        finding("explain db", "Restart them").perform("server-\\d", site::start).assertGone();
    }

    @Test
    @Covers(causes = "OfVolume", faults = POWER_LOSS)
    void aSiteIsResumedAfterAPowerLoss() {
        create("db", 3);
        loseTheSite();
        String all = ashlar("explain") + ashlar("explain db");
        assertFalse(all.contains("one usable mirror") || all.contains("rebuilt"), all);
        Advice advice = finding("explain db", "lost power, so it waits");
        assertContains(ashlar(1, advice.command("resume")), "Add --accept-loss");
        ashlar(advice.command("resume") + " --accept-loss");
        advice.assertGone();
    }

    @Test
    void theServerThatASiteWaitsForIsBroughtBack() {
        create("db", 3);
        loseTheSite();
        finding("status", "is unavailable").perform(RESTART, site::start).assertGone();
        assertHealthy();
    }

    @Test
    @Covers(faults = NO_PARENT)
    void theServerOfAParentIsBroughtBack() {
        create("base", 1);
        cloneElsewhere("base", "clone");
        site.stop(site.holder("base", 0));
        finding("explain clone", "reads from snapshot base@s")
                .perform(RESTART, site::start)
                .assertGone();
        assertHealthy();
    }

    @Test
    @Covers(
            faults = {PARENT_STALE, PARENT_OVERRIDDEN},
            problems = ProblemKind.PARENT_OVERRIDDEN)
    void aParentIsOverriddenAndItsCloneFlattened() {
        create("base", 2);
        String first = site.holder("base", 0);
        String second = site.holder("base", 1);
        site.stop(second);
        cloneElsewhere("base", "clone");

        site.stop(first);
        site.start(second);
        Advice stale = finding("explain clone", "the others may lack it");
        override(finding(stale.command("explain base"), "I/O is blocked"));
        stale.assertGone();
        Advice ofVolume = finding("explain clone", "may have been lost in an override");
        Advice ofCluster = finding("explain", "reads of volume 'clone' may fail");
        assertEquals(ofVolume.command("volume flatten"), ofCluster.command("volume flatten"));
        ofCluster.run("volume flatten").assertGone();
        ofVolume.assertGone();
    }

    @Test
    @Covers(causes = "Locked", faults = NO_KEY)
    void theMasterKeyIsAddedToTheServers() {
        createEncrypted("secret", 3);
        site.changeAll(server -> server.keys.clear());
        finding("explain secret", "no server has the volume's key")
                .perform(
                        "(?s)master key '2026'.*Add it to the servers' --master-key file, and reload",
                        _ -> site.changeAll(server -> server.keys.add(MASTER)))
                .assertGone();
        assertHealthy();
    }

    @Test
    @Covers(causes = "TooFewCopies", faults = TOO_FEW_COPIES, problems = ProblemKind.WRITES_WAIT)
    void theMinimumOfCopiesIsLoweredForEachVolume() {
        for (String name : List.of("a", "b", "c", "d")) {
            ashlar("volume create %s --size 1GiB --min-copies 3".formatted(name));
        }
        site.stop("server-2");
        finding("status", "writes to volume 'a' wait").run("volume set").assertGone();
        finding("explain b", "writes wait").run("volume set").assertGone();
        finding("explain", "too few copies")
                .run("volume set")
                .perform(
                        "run this command again",
                        _ -> finding("explain", "too few copies").run("volume set"))
                .assertGone();
    }

    @Test
    void theAdviceForOneExtentAllowsForAnotherThatIsLost() {
        site.addServer();
        site.submit(
                new Command.CreateVolume(
                        UUID.randomUUID(),
                        "db",
                        2 * GIB,
                        GIB,
                        new VolumePolicy(2, 1).withMinCopies(2)));
        site.stop("server-1", "server-2", "server-3");
        String printed = ashlar("explain db");
        assertFalse(printed.contains("--min-copies 0") || printed.contains("is stale"), printed);
    }

    @Test
    @Covers(
            causes = "DeviceHung",
            faults = {WAITS_FOR_DEVICE, HUNG},
            problems = ProblemKind.DEVICE_HUNG)
    void theServerOfAHungDeviceIsStopped() {
        ashlar("volume create db --size 1GiB --min-in-sync 3");
        site.accept(
                new Command.AcquireLease(
                        site.view("db").volume().id(), site.server("server-1").process(), false));
        site.change("server-2", server -> server.disk().hung = true);
        Advice warning = finding("status", "has stopped completing requests");
        Advice mirror = finding("explain db", "has stopped completing requests");
        assertFalse(mirror.text.contains("continues"), mirror.text);
        finding("explain db", "forbids continuing")
                .perform("stop (server-\\d)", site::stop)
                .assertGone();
        warning.assertGone();
        mirror.assertGone();
    }

    @Test
    @Covers(faults = {UNREPORTED, WRITES_UNREPORTED})
    void serversThatDoNotReportAreUpgraded() {
        ashlar("volume create db --size 1GiB --min-copies 2");
        site.changeAll(server -> server.outdated = true);
        site.stop("server-3");
        finding("explain db", "has no complete report")
                .perform(
                        "(?:upgrade|and) (server-\\d)",
                        name -> site.change(name, server -> server.outdated = false))
                .assertGone();
        assertFalse(ashlar("explain db").contains("not known"));
    }

    @Test
    @Covers(causes = "RolledBack")
    void aRolledBackMirrorIsResyncedOrPromoted() {
        create("db", 3);
        site.coordinator.paused = true;
        site.rollBack("server-1");
        finding("explain db", "was rolled back").await().assertGone();

        create("single", 1);
        site.rollBack(site.holder("single", 0));
        Advice advice = finding("explain single", "was rolled back");
        override(advice);
        assertHealthy();
    }

    @Test
    @Covers(
            causes = {"Behind", "Suspect", "Leaving"},
            faults = SUSPECT)
    void resyncsAndMovesEndByThemselves() {
        create("db", 3);
        site.stop("server-2");
        site.write("db", GIB);
        site.coordinator.paused = true;
        site.start("server-2");
        finding("explain db", "is not in sync").await().assertGone();

        site.coordinator.paused = true;
        site.cutPower("server-2");
        site.start("server-2");
        finding("explain db", "may lack unflushed writes").await().assertGone();

        site.addServer();
        site.coordinator.paused = true;
        ashlar("mirror move db --from server-1 --to server-4");
        Advice balancer = finding("explain", "mirrors are moving: ");
        finding("explain db", "is moving off").await().assertGone();
        balancer.assertGone();
        assertHealthy();
    }

    @Test
    @Covers(causes = "NoPlace")
    void aServerIsAddedForAMirrorThatHasNoPlace() {
        create("db", 2);
        String spare =
                Stream.of("server-1", "server-2", "server-3")
                        .filter(name -> !site.view("db").servers().containsKey(new ServerId(name)))
                        .findFirst()
                        .orElseThrow();
        VolumeRow db = site.view("db").volume();
        site.accept(new Command.ConfigureVolume(db.id(), db.policy(), new VolumePolicy(3, 1)));
        site.stop(spare);
        Advice advice = finding("explain db", "cannot be placed");
        assertFalse(advice.text.contains("space"), advice.text);
        advice.perform("Add a server", _ -> site.addServer());
        site.pass(Duration.ofMinutes(1));
        advice.assertGone();
    }

    @Test
    @Covers(faults = REWRITE, problems = ProblemKind.REWRITE_INTERRUPTED)
    void anInterruptedRewriteIsUndone() {
        create("db", 3);
        VolumeId db = site.view("db").volume().id();
        site.accept(SampleRewrites.start(db, SampleRewrites.IMPORT, RewriteProgress.Undo.SNAPSHOT));
        Advice running = finding("explain db", "is being rewritten").await();
        site.pass(Liveness.TIMEOUT);
        running.assertGone();
        finding("explain", "was interrupted").run("rewrite undo").assertGone();
        assertHealthy();
    }

    @Test
    @Covers(faults = UNREADABLE_BLOCK, problems = ProblemKind.UNREADABLE)
    void anUnreadableRangeIsOverwritten() {
        create("db", 3);
        UnreadableRange range =
                new UnreadableRange(site.view("db").volume().id(), 8192, 4096, false);
        site.change(
                "server-1",
                server -> server.copies = ServerLoad.NONE.withUnreadable(List.of(range)));
        finding("explain db", "a block is unreadable")
                .perform(
                        "in the 4KiB at offset 8192: .* overwrite that range",
                        _ -> site.change("server-1", server -> server.copies = ServerLoad.NONE))
                .assertGone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"base", "clone"})
    @Covers(problems = ProblemKind.COPY_STALLED)
    void theServerThatAFlattenWaitsForIsRestarted(String volume) {
        site.addServer();
        create("base", 1);
        ashlar("snapshot create base@s");
        ashlar("snapshot clone base@s clone --mirrors 2");
        site.stop(site.holder(volume, 0));
        ashlar("volume flatten clone --no-wait");
        StalledCopy stalled = new StalledCopy(site.view("clone").volume().id(), Optional.empty());
        site.stalled.add(stalled);
        finding("explain clone", "has not advanced").perform(RESTART, site::start).assertGone();
        assertHealthy();
    }

    @Test
    void nvmePathsReturnWithTheirServers() {
        for (String name : List.of("server-1", "server-2")) {
            site.server(name).nvme = true;
            site.start(name);
        }
        create("db", 3);
        site.accept(new Command.PublishVolume("db", "nqn.host", false, false));
        site.stop("server-1");
        finding("explain db", "1 of 2 paths").perform(RESTART, site::start).assertGone();
        site.stop("server-1", "server-2");
        finding("explain db", "have no path")
                .perform("(?:Restart|and) (server-\\d)", site::start)
                .assertGone();

        site.changeAll(server ->
                site.accept(new Command.AdvertiseNvme(server.process(), Optional.empty())));
        finding("explain db", "have no path")
                .perform("Start a server with --nvme", _ -> site.start("server-1"))
                .assertGone();
    }
}
