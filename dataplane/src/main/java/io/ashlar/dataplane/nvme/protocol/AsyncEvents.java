package io.ashlar.dataplane.nvme.protocol;

import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The asynchronous events of one controller, and the challenge that is built on them.
 *
 * <p>A host may have one Asynchronous Event Request outstanding, and Linux sends the next one only
 * on a path that it still uses. So if a request is completed at some time, the arrival of the next
 * one proves that the host had not abandoned the path at that time.
 */
public final class AsyncEvents {

    /** An event, with its result field and its bit in the host's event configuration. */
    public enum Event {
        NAMESPACE_CHANGED(0x04_00_02, 8),
        ANA_CHANGED(0x0c_03_02, 11),
        DISCOVERY_CHANGED(0x70_f0_02, 31);

        private final int result;
        private final long mask;

        Event(int result, int bit) {
            this.result = result;
            this.mask = 1L << bit;
        }

        long mask() {
            return mask;
        }
    }

    private final AdminCommands.Completer completer;
    private final Set<Event> pending = EnumSet.noneOf(Event.class);
    private OptionalInt request = OptionalInt.empty();
    private long configuration;
    private Optional<Runnable> challenge = Optional.empty();

    /** Whether a request was completed since the challenge began. */
    private boolean challengeSent;

    AsyncEvents(AdminCommands.Completer completer) {
        this.completer = completer;
    }

    long configuration() {
        return configuration;
    }

    void configure(long enabledEvents) {
        configuration = enabledEvents;
    }

    /** Returns whether the host wants to be told of an event. */
    public boolean isEnabled(Event event) {
        return (configuration & event.mask) != 0;
    }

    /** Reports an event, if the host has enabled it. Unreported events of one kind are merged. */
    public void raise(Event event) {
        if (isEnabled(event)) {
            pending.add(event);
            deliver();
        }
    }

    /**
     * Runs {@code answered} when the host has reacted to an event that was sent after this call. It
     * replaces an unanswered challenge.
     */
    public void challenge(Runnable answered) {
        challenge = Optional.of(answered);
        challengeSent = false;
        pending.add(Event.ANA_CHANGED);
        deliver();
    }

    void requested(int commandId) {
        if (request.isPresent()) {
            completer.complete(commandId, Completion.of(Status.EVENT_REQUEST_LIMIT));
            return;
        }
        request = OptionalInt.of(commandId);
        if (challengeSent) {
            Runnable answered = challenge.orElseThrow();
            challenge = Optional.empty();
            challengeSent = false;
            answered.run();
        }
        deliver();
    }

    private void deliver() {
        if (request.isEmpty() || pending.isEmpty()) {
            return;
        }
        Event event = pending.iterator().next();
        pending.remove(event);
        int commandId = request.getAsInt();
        request = OptionalInt.empty();
        challengeSent = challenge.isPresent();
        completer.complete(commandId, Completion.ofResult(event.result));
    }
}
