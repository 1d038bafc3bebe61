package io.ashlar.metadata.raft.machine;

import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.Chronicle;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.Observed;
import io.ashlar.metadata.catalog.Outcome;
import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.codec.EventCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PlannedEntryTest {
    private final Catalog catalog = Cluster.catalog(3);
    private final Tables tables = (Tables) catalog.tables();

    private PlannedEntry plan(int oldest, Command... commands) {
        Map<String, Integer> levels = Map.of("m1@h:1", Event.LEVEL, "m2@h:2", oldest);
        GroupState group =
                new GroupState(
                        List.copyOf(levels.keySet()),
                        "m1",
                        0,
                        Duration.ZERO,
                        new Observed(Map.of(), Set.of(), levels));
        return PlannedEntry.of(tables, group, new Proposals(), List.of(commands), 1, 0);
    }

    private static Command create(String name) {
        return Cluster.createVolume(name, Cluster.GIB, 3);
    }

    @Test
    void aRepetitionHasOneEffectWithinAnEntryAndAcrossEntries() {
        PlannedEntry entry = plan(Event.LEVEL, create("a"), create("a"), create("b"));
        assertEquals(List.of(true, false, true), applied(entry));
        assertEquals(List.of(false, false, false), applied(entry));
        assertEquals(2, tables.volumes().rows().size());
        assertEquals(List.of(), plan(Event.LEVEL, create("a"), create("b")).events());
    }

    private List<Boolean> applied(PlannedEntry entry) {
        return Chronicle.apply(tables, entry.events()).stream()
                .map(Outcome.Applied.class::isInstance)
                .toList();
    }

    @Test
    void aRefusedCommandKeepsItsPlaceAmongTheReplies() {
        Reply done = new Reply.Answered(new Answer.Done());
        assertEquals(
                List.of(done, new Reply.Unchanged(), new Reply.Stale()),
                plan(Event.LEVEL, create("a"), create("no name"), create("b"))
                        .replies(List.of(done, new Reply.Stale())));
    }

    @Test
    void anEntryHasOneEventUntilAllPeersOrTheLogSayThatTheyKnowBatches() {
        assertEquals(1, plan(Stamped.BATCHED - 1, create("a"), create("b")).plans().size());
        List<Stamped> forTheFirstVersion = plan(1, create("a"), create("b")).events();
        assertArrayEquals(
                EventCodec.toBytes(forTheFirstVersion.getFirst().event()),
                BatchCodec.ofEvents(forTheFirstVersion));

        assertEquals(List.of(true, true), applied(plan(Event.LEVEL, create("a"), create("b"))));
        assertEquals(List.of(true, true), applied(plan(1, create("c"), create("d"))));
    }

    @Test
    void ordinaryEntriesOfAnUpgradedGroupAllowADowngrade() {
        applied(plan(Event.LEVEL, create("a"), create("b")));
        assertEquals(Feature.BATCHES.peerLevel(), tables.tally().level());
    }

    @Test
    void aLargeVolumeEndsTheEntry() {
        Command large =
                createVolume(
                        "large",
                        (long) PlannedEntry.MAX_EXTENTS << 20,
                        1 << 20,
                        new VolumePolicy(3, 1));
        assertEquals(2, plan(Event.LEVEL, create("a"), large, create("b")).plans().size());
        Command acquire = acquireLease(Cluster.view(catalog.submit(large)).volume().id(), 1);
        applied(plan(Event.LEVEL, create("c"), create("d")));
        assertEquals(1, plan(Event.LEVEL, acquire, create("b")).plans().size());
    }

    private Command acquire(String name) {
        return acquireLease(Cluster.view(catalog.submit(create(name))).volume().id(), 1);
    }

    @Test
    void leasesShareNoEntryWhileAPeerMayBeDowngraded() {
        Command[] leases = {acquire("a"), acquire("b")};
        assertEquals(1, plan(Event.LEVEL, leases).events().size());

        applied(plan(Event.LEVEL, create("c"), create("d")));

        assertEquals(2, plan(Event.LEVEL, leases).events().size());
    }
}
