package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.Seeds;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.table.MemoryTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;

/** Checks checkpoints and request ids over random commands, some of them applied late. */
class RewriteLawsTest {
    private static final int COMMANDS = 4000;

    private final MemoryTables tables = new MemoryTables();
    private final Map<UUID, RewriteSource> attempts = new HashMap<>();
    private final Map<VolumeId, RewriteSource> written = new HashMap<>();
    private final Map<UUID, VolumeId> requests = new HashMap<>();
    private int resumed;

    @ParameterizedTest
    @Seeds({1, 2, 3})
    void aCheckpointFitsItsSourceAndAVolumeKeepsItsRequests(long seed) {
        Drawn drawn = new Drawn(tables, seed);
        List<Event> planned = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            drawn.planWithRewrites().ifPresent(planned::add);
            if (planned.size() > drawn.upTo(4)) {
                Event event = planned.remove(drawn.upTo(planned.size()));
                if (Chronicle.apply(tables, new Stamped(event, 0, true))
                        instanceof Outcome.Applied) {
                    follow(event);
                }
                checkRewrites();
                checkRequests();
            }
        }
        int expired = requests.size() - tables.requests().rows().size();
        assertTrue(resumed > 0 && expired > 0, resumed + " resumed, " + expired + " expired");
    }

    private void follow(Event event) {
        if (event instanceof Event.RewriteStarted e) {
            attempts.put(e.row().attempt(), e.row().source());
            resumed += tables.rewrites().require(e.row().volume()).completeExtents(0);
        } else if (event instanceof Event.RewriteUpdated e) {
            written.put(e.volume(), Objects.requireNonNull(attempts.get(e.attempt())));
        } else if (event instanceof Event.RewriteEnded e) {
            written.remove(e.volume());
        }
    }

    private void checkRewrites() {
        for (RewriteRow row : tables.rewrites().rows()) {
            assertTrue(tables.volumes().require(row.volume()).live(), row::toString);
            if (row.completeExtents(0) > 0) {
                assertEquals(written.get(row.volume()), row.source());
            }
        }
    }

    private void checkRequests() {
        tables.requests().scan(requests::put);
        requests.forEach((request, volume) ->
                assertTrue(
                        tables.requests().get(request).isPresent()
                                || tables.volumes().get(volume).isEmpty(),
                        () -> "volume " + volume + " lost request " + request));
    }
}
