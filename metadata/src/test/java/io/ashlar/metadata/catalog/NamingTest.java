package io.ashlar.metadata.catalog;

import static io.ashlar.common.error.ErrorCode.ALREADY_EXISTS;
import static io.ashlar.common.error.ErrorCode.CONFLICT;
import static io.ashlar.common.error.ErrorCode.INVALID;
import static io.ashlar.common.error.ErrorCode.IN_USE;
import static io.ashlar.common.error.ErrorCode.NOT_FOUND;
import static io.ashlar.metadata.catalog.ApiCluster.cloneOf;
import static io.ashlar.metadata.catalog.ApiCluster.newVolume;
import static io.ashlar.metadata.catalog.Cluster.advertiseNvme;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.catalog.rules.RenameRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Renaming and labels. */
class NamingTest {

    private final ApiCluster cluster = new ApiCluster();
    private final VolumeId db = cluster.make("db");

    private static Command rename(String from, String to) {
        return new Command.RenameVolume(from, to, false);
    }

    private static Command force(String from, String to) {
        return new Command.RenameVolume(from, to, true);
    }

    private static Command label(String key, String value) {
        return new Command.SetLabels("db", Map.of(key, value), Set.of());
    }

    private VolumeId export(String name) {
        return view(cluster.catalog.ask(new Query.ShowVolume(name, false, true))).volume().id();
    }

    @Test
    void aVolumeThatWasNeverAttachedFreesItsName() {
        assertEquals(db, cluster.volumeAfter(rename("db", "new")).id());
        assertNotEquals(db, cluster.make("db"));
        cluster.refused(ALREADY_EXISTS, rename("db", "new"));
        cluster.refused(INVALID, rename("db", "no name"));
    }

    @Test
    void theOldNameOfAnAttachedVolumeLeadsOnlyToThatVolume() {
        cluster.make("other");
        cluster.snapshot(db);
        cluster.attach(db);
        Answer renamed = cluster.accepted(rename("db", "new"));
        assertTrue(cluster.row(db).outgrown());
        assertEquals(renamed, cluster.accepted(rename("db", "new")));

        cluster.detach(db);
        assertEquals(db, export("db"));
        for (Command take :
                List.of(
                        newVolume("db"),
                        cloneOf("new", "db"),
                        rename("other", "db"),
                        force("other", "db"))) {
            assertFalse(cluster.refused(ALREADY_EXISTS, take).contains("'new'"));
        }
        cluster.refused(NOT_FOUND, new Command.DeleteVolume("db", true, true));
        assertEquals(Optional.of(db), cluster.imported().table(Schema.FORMER_NAMES).get("db"));

        cluster.accepted(rename("new", "db"));
        assertEquals(List.of("new"), cluster.row(db).formerNames());
        cluster.accepted(new Command.DeleteVolume("db", false, false, true));
        cluster.make("new");
    }

    @Test
    void forceFreesTheNamesOnlyWhileNoNbdClientCanBeUsingThem() {
        cluster.attach(db);
        cluster.accepted(rename("db", "new"));
        cluster.refused(IN_USE, force("new", "new"));
        cluster.expire(1);
        cluster.refused(IN_USE, force("new", "new"));
        cluster.revive(1);
        cluster.detach(db);
        cluster.accepted(new Command.PublishVolume("new", "node", false, false));
        cluster.refused(IN_USE, force("new", "newer"));
        cluster.accepted(new Command.UnpublishVolume("new", "", 0));

        cluster.accepted(force("new", "new"));
        assertNotEquals(db, cluster.make("db"));
    }

    @Test
    void nvmeHostsDoNotHoldTheName() {
        cluster.accepted(advertiseNvme(1, "10.0.0.1"));
        cluster.accepted(new Command.PublishVolume("db", "nqn.host", false, false));
        cluster.attach(db);
        Answer subsystems = cluster.catalog.ask(new Query.ListPublished("nqn.host"));
        cluster.accepted(force("db", "new"));
        assertEquals(subsystems, cluster.catalog.ask(new Query.ListPublished("nqn.host")));
    }

    @Test
    void schedulesJobsAndClonesFollowButARunningBackupHoldsTheName() {
        cluster.snapshot(db);
        VolumeId clone = cluster.volumeAfter(cloneOf("db", "clone")).id();
        long schedule = cluster.addSchedule("db");
        long job = cluster.addJob("db");
        cluster.accepted(force("db", "new"));
        VolumeId successor = cluster.make("db");

        cluster.accepted(new Command.FireSchedule(schedule, 1, cluster.now));
        cluster.accepted(new Command.RegisterRunner(7, "runner"));
        cluster.accepted(new Command.StartJob(job, 0, 7, cluster.now));
        assertEquals(3, Views.snapshots(cluster.tables, db).size());
        assertEquals(List.of(), Views.snapshots(cluster.tables, successor));
        assertEquals(db, cluster.row(clone).origin().orElseThrow().volume());
        cluster.refused(IN_USE, "backup", force("new", "newer"));
    }

    @Test
    void whatWasPlannedBeforeARenameOrAnAttachIsCheckedAgain() {
        Event delete = cluster.plan(new Command.DeleteVolume("db", false));
        Event create = cluster.plan(newVolume("new"));
        cluster.accepted(rename("db", "new"));
        assertFalse(cluster.applies(delete));

        Event forced = cluster.plan(force("new", "newer"));
        Event plain = cluster.plan(rename("new", "newer"));
        cluster.attach(db);
        assertFalse(cluster.applies(forced));
        assertTrue(cluster.applies(plain));
        assertFalse(cluster.applies(create));
        assertEquals(db, export("new"));
    }

    @Test
    void kubernetesVolumesAndTooManyNamesAreRefused() {
        String claim = "pvc-" + new UUID(1, 2);
        cluster.make(claim);
        cluster.refused(IN_USE, "Kubernetes", rename(claim, "mine"));
        cluster.accepted(force(claim, "mine"));

        cluster.attach(db);
        for (int i = 0; i < RenameRule.MAX_FORMER_NAMES; i++) {
            cluster.accepted(rename(cluster.row(db).name(), "v" + i));
        }
        cluster.refused(CONFLICT, rename(cluster.row(db).name(), "last"));
    }

    @Test
    void anImportRefusesAFormerNameThatIsInUse() {
        cluster.make("other");
        cluster.tables.put(Schema.VOLUMES, db, cluster.row(db).withNames("db", List.of("other")));
        assertThrows(StorageException.class, cluster::imported);
    }

    @Test
    void labelsAreSetRemovedAndSorted() {
        Event concurrent = cluster.plan(label("lost", ""));
        cluster.accepted(
                new Command.SetLabels(
                        "db", Map.of("z", "1", "m", "2", "ashlar.io/restoring", "ü ="), Set.of()));
        assertFalse(cluster.applies(concurrent));
        cluster.accepted(new Command.SetLabels("db", Map.of("z", ""), Set.of("m", "absent")));
        assertEquals("{ashlar.io/restoring=ü =, z=}", cluster.row(db).labels().toString());
        assertEquals(cluster.row(db), cluster.imported().volumes().get(db).orElseThrow());
    }

    @Test
    void aNewVolumeOrCloneHasOnlyItsOwnLabels() {
        cluster.accepted(label("parent", "1"));
        cluster.snapshot(db);
        Map<String, String> own = Map.of("own", "1");
        assertEquals(8, cluster.plan(newVolume("v").withLabels(own)).level());
        assertEquals(own, cluster.volumeAfter(newVolume("v").withLabels(own)).labels());
        assertEquals(own, cluster.volumeAfter(cloneOf("db", "c").withLabels(own)).labels());
        cluster.refused(INVALID, newVolume("w").withLabels(Map.of("", "")));
    }

    private static Map<String, String> labels(int count, int valueBytes) {
        return IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(i -> "k" + i, _ -> "x".repeat(valueBytes)));
    }

    @Test
    void invalidLabelsAreRefused() {
        List.of(
                        label("", "v"),
                        label("a b", "v"),
                        label("a-", "v"),
                        label("k".repeat(64), "v"),
                        label("A.io/k", "v"),
                        label("k", "a\nb"),
                        label("k", "\ud800"),
                        label("k", "é".repeat(513)),
                        new Command.SetLabels("db", labels(65, 1), Set.of()),
                        new Command.SetLabels("db", labels(8, 1024), Set.of()),
                        new Command.SetLabels("db", Map.of("k", "v"), Set.of("k")))
                .forEach(command -> cluster.refused(INVALID, command));
        assertFalse(cluster.refused(INVALID, label("a\nb", "v")).contains("\n"));
    }

    @Test
    void largeLabelsShortenThePagesOfAList() {
        for (int i = 0; i < 200; i++) {
            cluster.accepted(createVolume("v" + i, 512, 1).withLabels(labels(8, 1000)));
        }
        List<Integer> sizes = new ArrayList<>();
        new VolumePages(cluster::list)
                .each(false, VolumeSelection.ALL, page -> sizes.add(page.volumes().size()));
        assertEquals(List.of(132, 69), sizes);
    }
}
