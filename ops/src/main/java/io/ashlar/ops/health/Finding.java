package io.ashlar.ops.health;

import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.Remedy;
import java.util.List;
import java.util.Optional;

/**
 * One problem in a diagnosis.
 *
 * @param what the symptom
 * @param why the cause, as far as the metadata shows it
 * @param doing what the cluster does about it automatically
 * @param todo what an operator can do; empty if no action is needed
 * @param sinceMillis when it began, in ms since 1970, if an event or the tables record that
 * @param remedies the actions that it advises
 */
public record Finding(
        Urgency urgency,
        String what,
        String why,
        String doing,
        String todo,
        Optional<Long> sinceMillis,
        List<Remedy> remedies) {

    /** Creates a finding with an unknown start time. */
    Finding(Urgency urgency, String what, String why, String doing, Advice todo) {
        this(urgency, what, why, doing, todo.text(), Optional.empty(), todo.remedies());
    }

    /** Creates a finding with an unknown start time, which no action remedies. */
    Finding(Urgency urgency, String what, String why, String doing, String todo) {
        this(urgency, what, why, doing, Advice.of(todo));
    }

    /** A copy with the given start time. */
    Finding since(Optional<Long> millis) {
        return new Finding(urgency, what, why, doing, todo, millis, remedies);
    }

    /** A copy with another cause and its remedy, and without a start time. */
    Finding because(String cause, Advice remedy) {
        return new Finding(urgency, what, cause, doing, remedy);
    }

    Advice advice() {
        return new Advice(todo, remedies);
    }
}
