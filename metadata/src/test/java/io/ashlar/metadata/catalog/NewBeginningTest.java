package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.TableRow;
import org.junit.jupiter.api.Test;

/** A group that starts from older tables does not make devices delete newer data. */
class NewBeginningTest {

    private static ClusterRow anew(ClusterRow row) {
        TableRow then = new NewBeginning(1_800_000_000).of(new TableRow.Cluster(row));
        return assertInstanceOf(TableRow.Cluster.class, then).row();
    }

    @Test
    void idsThatTheOldGroupMayHaveAllocatedStayUnknown() {
        ClusterRow first = anew(ClusterRow.UNFORMED.withNext(new Counters(8, 9, 10)));
        assertTrue(first.knownMirrors().has(9));
        assertFalse(first.knownMirrors().has(10));
        assertTrue(first.knownSnapshots().has(7));
        assertFalse(first.knownSnapshots().has(8));

        long mirror = first.next().nextMirror();
        ClusterRow second = anew(first.withNext(first.next().after(1)));
        assertTrue(second.knownMirrors().has(mirror));
        assertFalse(second.knownMirrors().has(mirror + 1));
        assertFalse(second.knownMirrors().has(10));
    }
}
