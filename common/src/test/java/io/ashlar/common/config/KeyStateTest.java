package io.ashlar.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyStateTest {
    private static String key(int number) {
        return "%064x".formatted(number);
    }

    /** Three replacements, each of which stops after any step, are followed by a complete one. */
    @Test
    void machinesThatAreOneStepApartAcceptEachOtherWhereverAReplacementStops() {
        for (int stops = 0; stops < 4 * 4 * 4; stops++) {
            KeyState state = KeyState.of("ca", key(0));
            List<Integer> steps = List.of(stops % 4, stops / 4 % 4, stops / 16, 3);
            for (int attempt = 1; attempt <= steps.size(); attempt++) {
                for (KeyState.Step step :
                        List.of(KeyState.Step.values()).subList(0, steps.get(attempt - 1))) {
                    KeyState next = state.after(step, key(attempt)).orElseThrow();
                    assertTrue(state.accepted().contains(next.current()));
                    assertTrue(next.accepted().contains(state.current()));
                    assertEquals(Optional.of(next), next.after(step, key(attempt)));
                    assertEquals(next, KeyState.parse(next.text()));
                    state = next;
                }
            }
            assertEquals(KeyState.of("ca", key(4)), state);
        }
    }

    @Test
    void anOvertakenReplacementChangesNothing() {
        KeyState state = new KeyState("ca", key(2), Optional.of(key(3)), List.of(key(1)));
        for (KeyState.Step step : KeyState.Step.values()) {
            assertEquals(Optional.empty(), state.after(step, key(1)));
        }
        assertEquals(Optional.empty(), state.after(KeyState.Step.SWITCH, key(4)));
        assertEquals(Optional.empty(), state.after(KeyState.Step.RETIRE, key(3)));
    }

    @Test
    void keysThatARemovedMemberHasFetchedAreNotSwitchedTo() {
        List<Machine> machines =
                List.of(
                        new Machine(
                                "member",
                                Machine.Role.MEMBER,
                                "1".repeat(64),
                                Optional.of(new HostPort("10.0.0.1", 1)),
                                Optional.empty(),
                                List.of()),
                        new Machine(
                                "host",
                                Machine.Role.HOST,
                                "2".repeat(64),
                                Optional.empty(),
                                Optional.empty(),
                                List.of()));
        String fetched = "4".repeat(64);
        KeyState announced =
                KeyState.of(KeyState.SEALING, "3".repeat(64))
                        .after(KeyState.Step.ANNOUNCE, fetched)
                        .orElseThrow();
        MachineList list =
                new MachineList(
                        1,
                        "ca",
                        MachineList.DEFAULT_LIFETIME.toMillis(),
                        machines,
                        List.of(announced));

        assertEquals(List.of(announced), list.replacing("host", List.of()).keys());
        assertEquals(
                Optional.empty(),
                list.replacing("member", List.of())
                        .keys()
                        .getFirst()
                        .after(KeyState.Step.SWITCH, fetched));
    }

    @Test
    void aHostStaysInItsListWhenItsKeyIsSwitchedDuringItsRequest() {
        Machine member =
                new Machine(
                        "member",
                        Machine.Role.MEMBER,
                        key(1),
                        Optional.of(new HostPort("10.0.0.1", 1)),
                        Optional.empty(),
                        List.of());
        Machine authenticated =
                new Machine(
                        "host",
                        Machine.Role.HOST,
                        key(2),
                        Optional.empty(),
                        Optional.empty(),
                        List.of());
        Machine switched =
                new Machine(
                        "host",
                        Machine.Role.HOST,
                        key(3),
                        Optional.empty(),
                        Optional.empty(),
                        List.of());
        KeyState keys =
                new KeyState(KeyState.nameOf(switched), key(3), Optional.empty(), List.of(key(2)));
        MachineList list =
                new MachineList(
                        1,
                        "ca",
                        MachineList.DEFAULT_LIFETIME.toMillis(),
                        List.of(member, switched),
                        List.of(keys));

        assertEquals(list, list.visibleTo(authenticated));
    }
}
