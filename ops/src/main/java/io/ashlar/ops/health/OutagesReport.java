package io.ashlar.ops.health;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;

/**
 * The numbers of volumes that clients cannot use.
 *
 * @param volumesUnwritable those that are available, but whose writes wait or fail
 */
public record OutagesReport(int volumesUnavailable, int volumesUnwritable) {

    /** Asks the metadata leader, if its status has a problem. Each outage causes one. */
    public static OutagesReport ask(MetadataClient metadata, Answer.Status status) {
        if (status.problems().isEmpty()) {
            return new OutagesReport(0, 0);
        }
        Answer.Outages outages = metadata.ask(new Query.CountOutages(), Answer.Outages.class);
        return new OutagesReport(outages.unavailable(), outages.unwritable());
    }

    /** Returns a line for the status, with its line break; empty if there is no outage. */
    String text() {
        return volumesUnavailable + volumesUnwritable == 0
                ? ""
                : "\noutages   volumes unavailable %d, not writable %d"
                        .formatted(volumesUnavailable, volumesUnwritable);
    }
}
