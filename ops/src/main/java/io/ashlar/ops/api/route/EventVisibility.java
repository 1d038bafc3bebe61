package io.ashlar.ops.api.route;

import io.ashlar.common.value.Copy;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.TokenRow;
import java.util.Optional;

/**
 * Decides what a token with a prefix sees of a cluster event. Free text may name other volumes, so
 * only the kinds that are listed here are shown, and some of them without their text.
 */
public final class EventVisibility {

    public static final String HIDDEN = "(hidden from this token)";

    private EventVisibility() {}

    static Optional<NewsRow> of(NewsRow row, TokenRow token) {
        if (token.prefix().isEmpty()) {
            return Optional.of(row);
        }
        if (!row.volume().startsWith(token.prefix())) {
            return Optional.empty();
        }
        // A tenant does not learn the names of the operator's users and machines.
        String actor =
                row.actor().isEmpty() || row.actor().startsWith(Caller.TOKEN)
                        ? row.actor()
                        : HIDDEN;
        return byKind(
                withText(
                        Copy.of(NewsRow.class, row).with(NewsRow::actor, actor).build(),
                        row.textWithoutSpaceUsers()),
                token);
    }

    private static Optional<NewsRow> byKind(NewsRow row, TokenRow token) {
        return switch (row.kind()) {
            case VOLUME_CREATED, VOLUME_GROWN, VOLUME_DELETED, VOLUME_TAKEN_OVER, WRITES_LOST ->
                    Optional.of(row);
            case VOLUME_UNDELETED, VOLUME_PURGED, VOLUME_PROTECTED, VOLUME_UNPROTECTED ->
                    Optional.of(row);
            case MIRROR_LEFT, MIRROR_RETURNED, MIRROR_MOVED, MOVE_CANCELLED -> Optional.of(row);
            case SNAPSHOT_DELETED, SNAPSHOT_GAVE_WAY, API_REQUEST -> Optional.of(row);
            case DRILL_SUCCEEDED, DRILL_FAILED -> withoutText(row);
            case REPLICATION_CHANGED ->
                    Optional.of(row).filter(_ -> row.other().startsWith(token.prefix()));
            case SELECTOR_UNMATCHED -> withoutText(row);
            case REWRITE_STARTED, REWRITE_ENDED -> withoutText(row);
            case SNAPSHOT_FAILED, FREEZE_FAILED, JOB_FAILED, SCHEDULE_FAILED, OVERRIDDEN ->
                    withoutText(row);
            case BACKUP_SCHEDULED, BACKUP_UNSCHEDULED, BACKUP_FAILED, BACKUP_RECOVERED ->
                    withoutText(row);
            case VOLUME_RENAMED ->
                    row.text().startsWith(token.prefix()) ? Optional.of(row) : withoutText(row);
            default -> Optional.empty();
        };
    }

    private static Optional<NewsRow> withoutText(NewsRow row) {
        return Optional.of(withText(row, HIDDEN));
    }

    private static NewsRow withText(NewsRow row, String text) {
        return Copy.of(NewsRow.class, row).with(NewsRow::text, text).build();
    }
}
