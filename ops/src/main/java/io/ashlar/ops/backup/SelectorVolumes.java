package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.SelectorStatus;

/** The states of the volumes that match a selector, in reports and in the API. */
public record SelectorVolumes(
        @JsonPropertyDescription("The sum of `scheduled`, `own`, `waiting` and `blocked`.")
                long matching,
        @JsonPropertyDescription(
                        "The number of matching volumes that have the selector's schedule.")
                long scheduled,
        @JsonPropertyDescription(
                        "The number of matching volumes that have a schedule of their own instead.")
                long own,
        @JsonPropertyDescription(
                        "The number of matching volumes that get the schedule after their rewrite.")
                long waiting,
        @JsonPropertyDescription(
                        "The number of matching volumes that cannot get it; the cluster's health says why.")
                long blocked,
        @JsonPropertyDescription("Those whose last run had an error.") long failing) {

    public static SelectorVolumes of(SelectorStatus status) {
        return new SelectorVolumes(
                status.matching(),
                status.scheduled(),
                status.own(),
                status.waiting(),
                status.blocked(),
                status.failing());
    }

    String text() {
        return scheduled
                + " scheduled"
                + count(failing, "failing")
                + count(own, "with their own schedule")
                + count(waiting, "waiting for a rewrite")
                + count(blocked, "blocked");
    }

    private static String count(long number, String state) {
        return number == 0 ? "" : ", " + number + " " + state;
    }
}
