package io.ashlar.ops.report;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.explain.Conditions;
import java.util.Optional;

/**
 * The numbers of volumes that clients cannot use; empty if the metadata leader runs an earlier
 * version.
 *
 * @param volumesUnwritable those that are available, but whose writes wait or fail
 */
public record OutagesReport(
        Optional<Integer> volumesUnavailable, Optional<Integer> volumesUnwritable) {

    /** Asks the metadata leader, if its status has a problem. */
    public static OutagesReport ask(MetadataClient metadata, Answer.Status status) {
        Optional<Answer.Outages> outages = Conditions.outages(metadata, status);
        return new OutagesReport(
                outages.map(Answer.Outages::unavailable), outages.map(Answer.Outages::unwritable));
    }

    /** Returns a line for the status, with its line break; empty if there is no outage. */
    String text() {
        int unavailable = volumesUnavailable.orElse(0);
        int unwritable = volumesUnwritable.orElse(0);
        return unavailable + unwritable == 0
                ? ""
                : "\noutages   volumes unavailable %d, not writable %d"
                        .formatted(unavailable, unwritable);
    }
}
