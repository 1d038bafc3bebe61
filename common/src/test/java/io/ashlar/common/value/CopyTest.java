package io.ashlar.common.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class CopyTest {

    private record Range(String name, long first, long next) {
        Range {
            if (first > next) {
                throw new IllegalArgumentException("backwards");
            }
        }

        long length() {
            return next - first;
        }
    }

    private static Copy<Range> copy() {
        return Copy.of(Range.class, new Range("a", 1, 2));
    }

    @Test
    void replacesOnlyTheNamedComponent() {
        assertEquals(new Range("a", 1, 5), copy().with(Range::next, 5L).build());
    }

    @Test
    void checksTheResultAndNotTheSteps() {
        assertEquals(
                new Range("a", 7, 9), copy().with(Range::first, 7L).with(Range::next, 9L).build());
        assertThrows(IllegalArgumentException.class, () -> copy().with(Range::first, 7L).build());
    }

    @Test
    void refusesAMethodThatIsNoComponent() {
        assertThrows(IllegalStateException.class, () -> copy().with(Range::length, 1L));
    }
}
