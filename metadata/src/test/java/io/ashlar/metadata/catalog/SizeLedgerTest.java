package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.KnownSizes;
import io.ashlar.metadata.model.MirrorSpace;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the leader's store of mirror sizes. */
class SizeLedgerTest {

    private final Catalog catalog = Cluster.catalog(2);
    private final SizeLedger ledger = new SizeLedger(1000);

    private static MirrorSpace space(long mirror, int snapshots) {
        return new MirrorSpace(
                new MirrorId(mirror),
                true,
                LongStream.range(0, snapshots)
                        .mapToObj(i -> new SnapshotId((1L << 40) + i))
                        .toList(),
                List.of(
                        new MirrorSpace.Span(0, snapshots, 16 * Cluster.GIB),
                        new MirrorSpace.Span(0, 0, 7)));
    }

    private boolean report(int server, long number, MirrorSpace... changed) {
        return ledger.add(
                new Query.ReportSizes(
                        Cluster.server(server),
                        1,
                        number,
                        List.of(changed),
                        List.of(Cluster.device(server))));
    }

    private KnownSizes known() {
        return ledger.of(catalog.tables().servers().rows()).orElseThrow();
    }

    private Optional<MirrorSpace> find(long mirror) {
        return known().find(new MirrorId(mirror));
    }

    @Test
    void aMirrorBeyondTheMemoryLimitIsUnknown() {
        report(1, 0, space(1, 100), space(2, 100));
        assertEquals(Optional.of(space(1, 100)), find(1));
        assertEquals(Optional.of(MirrorSpace.unknown(new MirrorId(2))), find(2));
        report(1, 1, MirrorSpace.empty(new MirrorId(1)), space(2, 101));
        assertEquals(Optional.empty(), find(1));
        assertEquals(Optional.of(space(2, 101)), find(2));
    }

    @Test
    void aFirstReportReplacesOnlyThoseOfItsServer() {
        report(1, 0, space(1, 100));
        report(2, 0, space(2, 0));
        KnownSizes before = known();
        assertFalse(report(1, 2));
        assertTrue(report(1, 0, space(3, 100)));
        assertEquals(Set.of(), before.listed());
        assertEquals(
                List.of(Optional.empty(), Optional.of(space(2, 0)), Optional.of(space(3, 100))),
                List.of(find(1), find(2), find(3)));
    }

    @Test
    void theSizesOfAServerThatIsDownAreUnknown() {
        report(1, 0, space(1, 0));
        report(2, 0);
        catalog.submit(new Command.ExpireServer(Cluster.server(1), 1));
        assertEquals(Optional.empty(), find(1));
        assertEquals(Set.of(Cluster.device(2)), known().listed());
    }
}
