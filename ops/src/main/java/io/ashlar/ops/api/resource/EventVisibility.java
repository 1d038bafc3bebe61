package io.ashlar.ops.api.resource;

/** The text that {@link AnswerRedaction} puts in place of a hidden field. */
final class EventVisibility {
    static final String HIDDEN = io.ashlar.ops.api.route.EventVisibility.HIDDEN;

    private EventVisibility() {}
}
