package io.ashlar.metadata.model;

import java.util.List;

/**
 * What a receiver of notifications has been told. It is stored, so that a new metadata leader
 * neither repeats nor omits a message.
 *
 * @param announced the problems that the receiver knows to have begun, and not to have ended
 * @param failure the error of the last attempt; empty if it succeeded
 * @param testsDone the number of the last test message that was attempted
 */
public record Delivery(List<Announced> announced, String failure, long testsDone) {

    /** The most problems that a receiver is told of at a time. */
    public static final int MAX_ANNOUNCED = 256;

    /** Begins the failure of a partial delivery. Rows store it, so it must not change. */
    private static final String PARTIAL = "not delivered to ";

    public static final Delivery NONE = new Delivery(List.of(), "", 0);

    /** Identifies a problem, whose message may change while it lasts. */
    public record Announced(String kind, String subject) {

        public static Announced of(Problem problem) {
            return new Announced(problem.kind(), problem.subject());
        }
    }

    /** Copies the list. */
    public Delivery {
        announced = List.copyOf(announced);
    }

    /** Returns the failure to store for a message that has reached all but these recipients. */
    public static String partialFailure(String recipients) {
        return PARTIAL + recipients;
    }

    /** Whether the last message has reached no recipient. */
    public boolean undelivered() {
        return !failure.isEmpty() && !failure.startsWith(PARTIAL);
    }
}
