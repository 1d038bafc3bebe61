package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.Seeds;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.store.Applied;
import io.ashlar.metadata.store.Store;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Checks the invariants of tokens and names over random commands, some of them applied late. */
class TokenLawsTest {

    private static final int COMMANDS = 6000;

    private final MemoryTables tables = new MemoryTables();
    private final Set<TokenKey> succeeded = new HashSet<>();

    @ParameterizedTest
    @Seeds({1, 2, 3})
    void quotasPrefixesKeysAndNamesHoldInMemoryAndOnDisk(long seed, @TempDir Path directory) {
        Drawn drawn = new Drawn(tables, seed);
        List<Stamped> log =
                new ArrayList<>(
                        List.of(
                                new Stamped(
                                        new Event.ClusterFormed(
                                                Cluster.ID, ClusterVersion.LATEST.level()),
                                        0)));
        List<Event> planned = new ArrayList<>();
        int stale = 0;
        for (int i = 1; i <= COMMANDS; i++) {
            long now = 1000L * i;
            drawn.planWithTokens(now).ifPresent(planned::add);
            if (planned.size() > drawn.upTo(8)) {
                log.add(new Stamped(planned.remove(drawn.upTo(planned.size())), now, true));
                stale += applies(log.getLast(), drawn) ? 0 : 1;
                checkUsage(drawn);
                checkNames();
            }
        }
        assertTrue(
                stale > 20 && succeeded.size() > 50,
                stale + " stale, " + succeeded.size() + " keyed");

        try (Store store = Store.open(directory)) {
            store.apply(
                    new Applied(1, 1),
                    stored -> log.stream().map(event -> Chronicle.apply(stored, event)).toList());
            store.read(stored -> {
                Same.assertSame(tables, stored);
                return stored;
            });
        }
    }

    private boolean applies(Stamped stamped, Drawn drawn) {
        Map<VolumeId, VolumeRow> before = new HashMap<>();
        tables.volumes().scan(before::put);
        if (!(Chronicle.apply(tables, stamped) instanceof Outcome.Applied)) {
            return false;
        }
        if (stamped.event() instanceof Event.Delegated e) {
            e.key()
                    .ifPresent(key ->
                            assertTrue(
                                    succeeded.add(new TokenKey(e.token(), key.id())),
                                    "twice: " + e));
            TokenRow token = tables.tokens().get(e.token()).orElseThrow();
            before.values().stream()
                    .filter(row -> !token.covers(row.name()))
                    .forEach(row -> assertEquals(Optional.of(row), tables.volumes().get(row.id())));
            if (e.change() instanceof Event.VolumeCreated
                    || e.change() instanceof Event.VolumeGrown) {
                Quota used = drawn.usedUnder(token.prefix());
                Quota limit = token.quota();
                assertTrue(
                        limit.bytes() == 0 || used.bytes() <= limit.bytes(), used + " of " + token);
                assertTrue(
                        limit.volumes() == 0
                                || used.volumes() <= limit.volumes()
                                || e.change() instanceof Event.VolumeGrown,
                        used + " of " + token);
            }
        }
        return true;
    }

    private void checkUsage(Drawn drawn) {
        Map<String, Quota> expected = new HashMap<>();
        tables.tokens().rows().stream()
                .filter(TokenRow::metered)
                .forEach(token -> expected.put(token.prefix(), drawn.usedUnder(token.prefix())));
        Map<String, Quota> counted = new HashMap<>();
        tables.table(Schema.PREFIX_USAGE).scan(counted::put);
        assertEquals(expected, counted);
    }

    /** Each current or former name belongs to one volume, and is in one of the two indexes. */
    private void checkNames() {
        List<String> expected = new ArrayList<>();
        for (VolumeRow row : tables.volumes().rows()) {
            row.formerNames().forEach(name -> expected.add(name + "=" + row.id()));
            if (Views.hasName(tables, row)) {
                expected.add(row.name() + "=" + row.id());
            }
        }
        Map<String, VolumeId> indexed = new HashMap<>();
        tables.names().scan(indexed::put);
        tables.table(Schema.FORMER_NAMES).scan(indexed::put);
        assertEquals(
                expected.stream().sorted().toList(),
                indexed.entrySet().stream().map(Object::toString).sorted().toList());
    }
}
