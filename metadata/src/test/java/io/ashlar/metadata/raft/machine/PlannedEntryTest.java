package io.ashlar.metadata.raft.machine;

import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.Chronicle;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlannedEntryTest {
    private final Catalog catalog = Cluster.catalog(3);
    private final Tables tables = (Tables) catalog.tables();

    private PlannedEntry plan(Command... commands) {
        GroupState group = Cluster.NEW_LEADER;
        return PlannedEntry.of(
                tables, group, new Proposals(), Caller.LEADER, List.of(commands), 1, 0);
    }

    private static Command create(String name) {
        return Cluster.createVolume(name, Cluster.GIB, 3);
    }

    @Test
    void aRepetitionHasOneEffectWithinAnEntryAndAcrossEntries() {
        PlannedEntry entry = plan(create("a"), create("a"), create("b"));
        assertEquals(List.of(true, false, true), applied(entry));
        assertEquals(List.of(false, false, false), applied(entry));
        assertEquals(2, tables.volumes().rows().size());
        assertEquals(List.of(), plan(create("a"), create("b")).events());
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
                plan(create("a"), create("no name"), create("b"))
                        .replies(List.of(done, new Reply.Stale())));
    }

    @Test
    void aLargeVolumeEndsTheEntry() {
        Command large =
                createVolume(
                        "large",
                        (long) PlannedEntry.MAX_EXTENTS << 20,
                        1 << 20,
                        new VolumePolicy(3, 1));
        assertEquals(2, plan(create("a"), large, create("b")).plans().size());
        Command acquire = acquireLease(Cluster.view(catalog.submit(large)).volume().id(), 1);
        assertEquals(1, plan(acquire, create("b")).plans().size());
    }
}
