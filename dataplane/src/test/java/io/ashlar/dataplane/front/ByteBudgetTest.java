package io.ashlar.dataplane.front;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Counter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks how the connections of several loops share a server's byte budget. */
class ByteBudgetTest {

    private final Counter held = new Counter();
    private final ByteBudget budget = new ByteBudget(100, 10, 0, held);
    private final List<String> woken = new ArrayList<>();

    private Window window(BytePool pool, String name) {
        return new Window(8, 1000, pool, () -> woken.add(name));
    }

    private BytePool loop() {
        return new BytePool(budget, Runnable::run);
    }

    @Test
    void allLoopsShareOneBudget() {
        Window here = window(loop(), "here");
        Window there = window(loop(), "there");
        assertTrue(here.take(70, false));
        assertFalse(there.take(70, false));
        here.give(70);
        assertEquals(List.of("there"), woken);
        assertTrue(there.take(70, false));
        assertEquals(70, held.getCount());
    }

    @Test
    void loopsWaitInTurn() {
        Window first = window(loop(), "first");
        Window second = window(loop(), "second");
        Window third = window(loop(), "third");
        assertTrue(first.take(110, false));
        assertFalse(second.take(110, false));
        assertFalse(third.take(20, false)); // would fit sooner, but came later
        first.give(110);
        assertFalse(third.take(20, false));
        assertTrue(second.take(110, false));
        assertEquals(List.of("second", "third"), woken);
    }

    @Test
    void theFirstBytesOfAConnectionAreItsOwn() {
        BytePool pool = loop();
        assertTrue(window(pool, "greedy").take(110, false));
        Window modest = window(pool, "modest");
        assertTrue(modest.take(6, false) && modest.take(4, false));
        assertFalse(modest.take(1, false));
        modest.give(6);
        assertEquals(List.of("modest"), woken);
        assertTrue(modest.take(1, false));
        assertEquals(115, held.getCount());
    }

    @Test
    void aWaiterThatLeavesDoesNotBlockOthers() {
        Window holder = window(loop(), "holder");
        Window leaver = window(loop(), "leaver");
        Window next = window(loop(), "next");
        assertTrue(holder.take(60, false));
        assertFalse(leaver.take(110, false));
        assertFalse(next.take(40, false));
        leaver.leave();
        assertEquals(List.of("next"), woken);
        assertTrue(next.take(40, false));
    }

    @Test
    void whatIsNeverAnsweredIsGivenBackInTheEnd() {
        BytePool pool = loop();
        Window gone = window(pool, "gone");
        Window waiting = window(pool, "waiting");
        assertTrue(gone.take(60, false) && gone.take(50, false));
        assertFalse(waiting.take(20, false));
        gone.close();
        assertTrue(waiting.take(20, false));
        gone.give(60); // late
        assertEquals(20, held.getCount());
    }

    @Test
    void anEmptyWindowUsesTheSpareShareWhileTheBudgetIsFull() {
        ByteBudget shared = new ByteBudget(100, 10, 60, held);
        BytePool pool = new BytePool(shared, Runnable::run);
        Window greedy = window(pool, "greedy");
        Window second = window(pool, "second");
        Window modest = window(pool, "modest");
        assertTrue(greedy.take(110, false));
        assertFalse(greedy.take(1, false)); // holds more than its own
        assertFalse(second.take(41, false)); // more than half of what is spare
        assertTrue(second.take(40, false));
        assertFalse(second.take(1, false));
        woken.clear();
        for (int i = 0; i < 100; i++) {
            assertTrue(modest.take(25, false)); // past the others' line
            assertFalse(modest.take(25, false));
            modest.give(25);
        }
        assertEquals(150, held.getCount());
        greedy.give(110);
        second.give(40);
        assertEquals(0, held.getCount());
        greedy.leave();
        second.leave();
        assertTrue(modest.take(110, false));
    }

    @Test
    void aWaiterIsWokenWhenSpareBytesAreReturned() {
        ByteBudget shared = new ByteBudget(100, 0, 40, held);
        BytePool pool = new BytePool(shared, Runnable::run);
        Window greedy = window(pool, "greedy");
        Window modest = window(new BytePool(shared, Runnable::run), "modest");
        Window next = window(pool, "next");
        assertTrue(greedy.take(100, false));
        assertFalse(greedy.take(1, false)); // stands first in line
        assertTrue(modest.take(20, false));
        assertFalse(next.take(20, false));
        woken.clear();
        modest.give(20);
        assertEquals(List.of("next"), woken);
        assertTrue(next.take(20, false));
    }

    @Test
    void aSuspendedWindowLeavesTheBudgetAndReturnsInTurn() {
        Window stuck = window(loop(), "stuck");
        Window healthy = window(loop(), "healthy");
        assertTrue(stuck.take(110, false));
        assertFalse(healthy.take(110, false));

        stuck.suspend();
        assertEquals(List.of("healthy"), woken);
        assertTrue(healthy.take(110, false));
        assertEquals(220, held.getCount());

        assertFalse(stuck.resume());
        assertFalse(stuck.take(1, false));
        healthy.give(110);
        assertEquals(List.of("healthy", "stuck"), woken);
        assertTrue(stuck.resume());
        assertFalse(healthy.take(110, false));
        stuck.give(110);
        assertEquals(0, held.getCount());
    }

    @Test
    void writesThatFoundTheWaitingShareFullLeaveTheBudgetWhenItHasRoom() {
        Window recovered = suspendedWith(100, "recovered");
        Window closing = suspendedWith(100, "closing");
        Window late = suspendedWith(30, "late");
        assertFalse(recovered.resume());
        late.retrySuspend();
        assertEquals(30, late.held());

        closing.close();
        assertFalse(recovered.resume());
        late.retrySuspend();

        assertEquals(List.of("recovered"), woken);
        assertTrue(recovered.resume());
        assertTrue(late.take(5, false), "a read");
        late.retrySuspend();
        assertEquals(5, late.held());
    }

    private Window suspendedWith(long bytes, String name) {
        Window window = window(loop(), name);
        assertTrue(window.take(bytes, false));
        window.suspend();
        return window;
    }

    @Test
    void newWritesUseOnlyHalfOfTheWaitingShare() {
        Window first = window(loop(), "first");
        first.suspend();
        assertTrue(first.take(90, true));
        assertFalse(first.take(20, true));
        assertTrue(first.take(10, true), "its private allowance");
        assertTrue(first.take(50, false), "a read");
        first.give(50);

        Window second = window(loop(), "second");
        assertTrue(second.take(110, false));
        second.suspend();
        Window third = window(loop(), "third");
        assertTrue(third.take(110, false));
        third.suspend();
        assertEquals(110, third.held(), "the share is full");

        List.of(first, second, third).forEach(Window::close);
        assertEquals(0, held.getCount());
        assertTrue(budget.takeWaiting(200));
    }
}
