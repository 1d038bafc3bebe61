package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.session.Session;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows "Name a deleted parent" in operate/recovery.md, against an in-memory metadata group. */
class DeletedParentCliTest {

    private static final Holder FIRST = new Holder(new ServerId("s1"), 7);
    private static final VolumePolicy ONE_MIRROR = new VolumePolicy(1, 1);

    private final Catalog catalog = new Catalog(new ClusterId(new UUID(1, 2)));
    private VolumeView parent;

    @BeforeEach
    void deleteAParent() {
        register(1);
        parent = deletedParent("vm");
    }

    private static DeviceId device(int server) {
        return new DeviceId(new UUID(4, server));
    }

    private void register(int n) {
        ServerId server = new ServerId("s" + n);
        submit(
                new Command.RegisterServer(
                        server,
                        new UUID(3, n),
                        7,
                        "zone",
                        new HostPort("127.0.0.1", 7000 + n),
                        new HostPort("127.0.0.1", 8000 + n),
                        List.of(new Command.OfferedDevice(device(n), "/disk", 1L << 40))));
        ServerReport report =
                new ServerReport(
                        "",
                        List.of(),
                        List.of(new ServerReport.DeviceSpace(device(n), 0, 1L << 40)));
        catalog.ask(new Query.Heartbeat(server, 7, report.withAbilities(ServerReport.ABILITIES)));
    }

    private Answer submit(Command command) {
        Answer answer = catalog.submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
        return answer;
    }

    private VolumeView createBase() {
        Command create =
                new Command.CreateVolume(UUID.randomUUID(), "base", 1 << 20, 0, ONE_MIRROR);
        return assertInstanceOf(Answer.Volume.class, submit(create)).view();
    }

    private VolumeView reread(VolumeView view) {
        return assertInstanceOf(
                        Answer.Volume.class, catalog.ask(new Query.ReadVolume(view.volume().id())))
                .view();
    }

    /** Creates the volume "base" and two clones of it, and deletes it. */
    private VolumeView deletedParent(String clones) {
        VolumeView base = createBase();
        submit(
                new Command.PlanSnapshots(
                        UUID.randomUUID(), List.of(new Command.WantedSnapshot("base", "v1")), 0));
        submit(new Command.AcquireLease(base.volume().id(), FIRST, false));
        submit(
                new Command.SnapshotTaken(
                        base.volume().id(),
                        reread(base).snapshots().getFirst().id(),
                        1,
                        List.of(new ExtentCut(base.extents().getFirst().id(), 1, 1))));
        for (String clone : List.of(clones + "1", clones + "2")) {
            submit(
                    new Command.CloneSnapshot(
                            UUID.randomUUID(), "base", "v1", clone, 0, ONE_MIRROR));
        }
        submit(new Command.DeleteVolume("base", true, true));
        return base;
    }

    private void rollBack(VolumeView view) {
        ExtentRow row = view.extents().getFirst();
        InSyncMirror mirror =
                new InSyncMirror(
                        row.mirrors().getFirst(), row.volume(), row.setVersion(), row.flushed());
        submit(new Command.ReportRollback(FIRST, device(1), List.of(mirror)));
    }

    private void prints(String expected, int exitCode, String line) {
        StringWriter output = new StringWriter();
        PrintWriter both = new PrintWriter(output, true);
        String[] words = line.split(" ");
        int code =
                Ashlar.commandLine(
                                InMemoryGroup.of(catalog),
                                Map.of(Session.GROUP_VARIABLE, "127.0.0.1:6001"),
                                both,
                                both,
                                words)
                        .execute(words);
        assertTrue(output.toString().contains(expected), output::toString);
        assertEquals(exitCode, code, output::toString);
    }

    @Test
    void theNameThatListsPrintWorksAfterAnotherVolumeHasTakenTheOldOne() {
        createBase();
        rollBack(parent);

        prints("base~1", 0, "volume list --deleted");
        prints("base~1", 0, "explain");
        prints("base~1", 0, "explain s1");
        prints("was rolled back", 0, "explain base~1");
        prints("s1", 0, "volume show base~1");
        prints("has no mirror 1", 1, "volume override base --mirror 1 --reason x --accept-loss");
        prints("no volume 'vm1~1'", 1, "volume override vm1~1 --mirror 1 --reason x");
        prints("volume base~1", 0, "volume override base~1 --mirror 1 --reason x --accept-loss");

        assertEquals(List.of(), reread(parent).extents().getFirst().rolledBack());
    }

    @Test
    void theOldNameWorksWhileOnlyOneDeletedVolumeHadIt() {
        prints("s1", 0, "volume show base --deleted");
        rollBack(parent);
        prints("volume base~1", 0, "volume override base --mirror 1 --reason x --accept-loss");

        VolumeView second = deletedParent("other");

        prints("use base~1 or base~" + second.volume().id().value(), 1, "explain base");
    }

    @Test
    void itsMirrorsCanBeMoved() {
        register(2);

        prints("base~1", 0, "mirror move base~1 --from s1 --to s2");

        assertTrue(reread(parent).extents().getFirst().move().isPresent());
    }
}
