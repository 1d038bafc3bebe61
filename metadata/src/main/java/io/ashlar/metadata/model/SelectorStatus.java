package io.ashlar.metadata.model;

/**
 * A selector, and the numbers of its volumes. The first four numbers add up to all that match.
 *
 * @param scheduled those that have the selector's schedule
 * @param own those that have a schedule of their own instead
 * @param waiting those that get the schedule after their rewrite
 * @param blocked those that cannot get the schedule
 * @param failing those whose derived schedule had an error in its last run
 */
public record SelectorStatus(
        SelectorRow row, long scheduled, long own, long waiting, long blocked, long failing) {

    /** Returns the number of volumes that match. */
    public long matching() {
        return scheduled + own + waiting + blocked;
    }
}
