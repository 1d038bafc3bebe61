package io.ashlar.common.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The fingerprints of a key that is replaced in three steps, each of which all machines follow
 * before the next one. A new announcement is safe in any state, so an interrupted replacement is
 * completed by starting another.
 *
 * @param name one of the constants, or that of {@link #nameOf}
 * @param current the key that signs or seals
 * @param next a key that is accepted, but not used yet
 * @param previous keys that are no longer used, but still accepted
 */
public record KeyState(String name, String current, Optional<String> next, List<String> previous) {
    public static final String CLUSTER_CA = "ca";
    public static final String CLIENT_CA = "client-ca";
    public static final String SEALING = "sealing-key";

    /** The keys that every member has. */
    public static final List<String> SHARED = List.of(CLUSTER_CA, CLIENT_CA, SEALING);

    /** The steps of a replacement, in their order. */
    public enum Step {
        /** Machines get the new key, and accept it. */
        ANNOUNCE,
        /** Machines use the new key. */
        SWITCH,
        /** Machines refuse the earlier keys. */
        RETIRE
    }

    /**
     * The replacement of one key.
     *
     * @param from the key in use, which counts only if the list has no state of it yet
     */
    public record Change(String name, String from, String to) {}

    /** Checks the fingerprints. */
    public KeyState {
        previous = List.copyOf(previous);
        if (!all(current, next, previous).stream().allMatch(Machine::isFingerprint)) {
            throw new IllegalArgumentException("a key's fingerprint has 64 hexadecimal digits");
        }
    }

    /** Returns the state of a key that is not being replaced. */
    public static KeyState of(String name, String current) {
        return new KeyState(name, current, Optional.empty(), List.of());
    }

    /** Returns the name of a machine's own key. */
    public static String nameOf(Machine machine) {
        return "machine/" + machine.name();
    }

    /** Returns the accepted keys, the current one first. */
    public List<String> accepted() {
        return all(current, next, previous);
    }

    private static List<String> all(String current, Optional<String> next, List<String> previous) {
        return Stream.of(List.of(current), next.stream().toList(), previous)
                .flatMap(List::stream)
                .toList();
    }

    /** Whether no replacement is in progress. */
    public boolean settled() {
        return next.isEmpty() && previous.isEmpty();
    }

    /**
     * Returns the state after a step towards a key. Repeating a step changes nothing. The result is
     * empty if another replacement has overtaken this one.
     */
    public Optional<KeyState> after(Step step, String key) {
        if (current.equals(key)) {
            return Optional.of(
                    step == Step.RETIRE ? new KeyState(name, key, next, List.of()) : this);
        }
        if (step == Step.ANNOUNCE && !previous.contains(key)) {
            return Optional.of(new KeyState(name, current, Optional.of(key), previous));
        }
        return next.filter(announced -> step == Step.SWITCH && announced.equals(key))
                .map(_ ->
                        new KeyState(
                                name,
                                key,
                                Optional.empty(),
                                Stream.concat(Stream.of(current), previous.stream()).toList()));
    }

    /** Returns the components on one line, with "-" for an empty one. */
    String text() {
        return String.join(
                " ",
                name,
                current,
                next.orElse("-"),
                previous.isEmpty() ? "-" : String.join(",", previous));
    }

    /** The inverse of {@link #text}. */
    static KeyState parse(String line) {
        String[] words = line.split(" +", -1);
        if (words.length < 4) {
            throw new IllegalArgumentException("a key's line is incomplete");
        }
        return new KeyState(
                words[0], words[1], Machine.given(words[2]), Machine.givenList(words[3]));
    }
}
