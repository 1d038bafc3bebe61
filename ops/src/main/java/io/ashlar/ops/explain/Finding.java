package io.ashlar.ops.explain;

import com.fasterxml.jackson.annotation.JsonProperty;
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
 * @param sinceMillis when it began, in ms since 1970, if an event records that
 */
public record Finding(
        Urgency urgency,
        String what,
        String why,
        String doing,
        String todo,
        Optional<Long> sinceMillis) {

    /** Creates a finding with an unknown start time. */
    Finding(Urgency urgency, String what, String why, String doing, String todo) {
        this(urgency, what, why, doing, todo, Optional.empty());
    }

    /**
     * The actions that it advises. They are read from {@code todo}, in which paths and labels are
     * escaped. A finding without a cause is a message of the leader, in which {@code
     * ProblemFindings} has left only the remedy of its kind.
     */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public List<Remedy> remedies() {
        return Remedy.allIn(why.isEmpty() ? what : todo);
    }

    /** A copy with the given start time. */
    Finding since(Optional<Long> millis) {
        return new Finding(urgency, what, why, doing, todo, millis);
    }
}
