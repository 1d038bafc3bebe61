package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockLocksTest {

    private final BlockLocks locks = new BlockLocks();
    private final List<String> order = new ArrayList<>();
    private final List<BlockLocks.Held> held = new ArrayList<>();

    @Test
    void aRequestForUnlockedBlocksRunsAtOnce() {
        locks.hold(4, 6, held::add);
        locks.pass(6, 8, () -> order.add("beside"));
        assertEquals(List.of("beside"), order);
    }

    @Test
    void aRequestForALockedBlockWaitsForItsRelease() {
        locks.hold(5, 8, held::add);
        locks.pass(7, 9, () -> order.add("over"));
        assertEquals(List.of(), order);
        locks.release(held.getFirst());
        assertEquals(List.of("over"), order);
    }

    @Test
    void aLaterChangeDoesNotOvertakeAWaitingOneThatItOverlaps() {
        locks.hold(5, 6, held::add);
        locks.pass(4, 6, () -> order.add("first"));
        locks.pass(4, 5, () -> order.add("second"));
        locks.pass(9, 10, () -> order.add("elsewhere"));
        locks.release(held.getFirst());
        assertEquals(List.of("elsewhere", "first", "second"), order);
    }

    @Test
    void aWaitingChangeMayTakeTheLockAgain() {
        locks.hold(5, 6, held::add);
        locks.hold(5, 6, held::add);
        locks.pass(5, 6, () -> order.add("last"));
        locks.release(held.getFirst());
        assertEquals(List.of(), order);
        locks.release(held.getLast());
        assertEquals(List.of("last"), order);
    }

    @Test
    void aReadWaitsOnlyForEarlierChanges() {
        locks.hold(5, 6, held::add);
        locks.pass(5, 7, () -> order.add("change"));
        locks.read(6, 9, () -> order.add("read"));
        locks.read(7, 9, () -> order.add("beside"));
        locks.hold(8, 9, held::add);
        locks.release(held.getFirst());
        assertEquals(List.of("beside", "change", "read"), order);
    }

    @Test
    void nothingWaitsForARead() {
        locks.hold(5, 6, held::add);
        locks.read(5, 8, () -> order.add("read"));
        locks.pass(7, 8, () -> order.add("change"));
        assertEquals(List.of("change"), order);
    }

    /** A local mirror may reply synchronously, before all waiting requests were examined. */
    @Test
    void aNestedReleasePreservesTheOrder() {
        locks.hold(1, 9, held::add);
        locks.hold(
                2,
                3,
                blocks -> {
                    order.add("first");
                    locks.release(blocks);
                });
        locks.hold(4, 5, held::add);
        locks.read(2, 5, () -> order.add("read"));
        locks.release(held.getFirst());
        assertEquals(List.of("first"), order);
        locks.release(held.getLast());
        assertEquals(List.of("first", "read"), order);
    }
}
