package io.ashlar.ops.cluster;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.Printable;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.report.Times;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A list of cluster events, oldest first. */
public record EventsReport(List<Event> events) implements Report {

    /**
     * One cluster event.
     *
     * @param number its sequence number, which increases by one per event
     * @param at its time, by the metadata leader's clock
     * @param kind an identifier for scripts, such as {@code server-gone}; later versions may add
     *     kinds
     * @param volume the affected volume, or empty
     * @param server the affected server, or empty
     * @param message a human-readable description
     */
    public record Event(
            long number,
            @TextForm(time = true) String at,
            String kind,
            String volume,
            String server,
            String message,
            @JsonPropertyDescription(
                            "Who caused it, as in the audit log; empty if the cluster has only observed it.")
                    String actor)
            implements Report {

        /** Converts a stored event. */
        public static Event of(NewsRow row) {
            return new Event(
                    row.number(),
                    Instant.ofEpochMilli(row.atMillis()).toString(),
                    row.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    row.volume(),
                    row.server(),
                    EventsReport.message(row),
                    row.actor());
        }

        @Override
        public String text() {
            // The message names a token already.
            String by =
                    actor.isEmpty()
                                    || message.startsWith(
                                            actor.replace(Caller.TOKEN, "token ") + ": ")
                            ? ""
                            : " (by " + actor + ")";
            return Times.local(Instant.parse(at)) + "  " + Printable.line(message + by);
        }
    }

    /** Converts stored events. */
    public static EventsReport of(List<NewsRow> rows) {
        return new EventsReport(rows.stream().map(Event::of).toList());
    }

    /** Describes an event in one sentence, without a full stop. */
    public static String message(NewsRow row) {
        boolean byToken = row.kind().namesToken() && !row.other().isEmpty();
        return (byToken ? "token " + row.other() + ": " : "") + change(row);
    }

    private static String change(NewsRow row) {
        String device = "device " + row.other() + " of " + row.server();
        return switch (row.kind()) {
            case VOLUME_CREATED ->
                    "volume " + row.volume() + " was created, " + new ByteSize(row.count());
            case VOLUME_GROWN -> "volume " + row.volume() + " grew to " + new ByteSize(row.count());
            case SNAPSHOT_DELETED -> "snapshot " + row.volume() + "@" + row.text() + " was deleted";
            case SNAPSHOT_FAILED ->
                    "snapshot %s@%s was not taken: %s"
                            .formatted(row.volume(), row.other(), row.text());
            case JOB_FAILED ->
                    "the job %s%s failed: %s"
                            .formatted(
                                    row.other(),
                                    (row.volume() + row.server()).isEmpty()
                                            ? ""
                                            : " of " + row.volume() + row.server(),
                                    row.text());
            case FREEZE_FAILED ->
                    "snapshot %s@%s is only crash-consistent: %s"
                            .formatted(row.volume(), row.other(), row.text());
            case SNAPSHOT_GAVE_WAY ->
                    "scheduled snapshot %s@%s was deleted: device %s is nearly full"
                            .formatted(row.volume(), row.other(), row.text());
            case SCHEDULE_FAILED ->
                    "a scheduled snapshot of volume %s was not taken: %s"
                            .formatted(row.volume(), row.text());
            case BACKUP_SCHEDULED ->
                    "backups of %s to %s are scheduled every %s"
                            .formatted(volumes(row), row.text(), row.other());
            case BACKUP_UNSCHEDULED ->
                    "backups of %s to %s are no longer scheduled"
                            .formatted(volumes(row), row.text());
            case BACKUP_FAILED ->
                    "the scheduled backup of %s had an error: %s"
                            .formatted(volumes(row), row.text());
            case BACKUP_RECOVERED ->
                    "the scheduled backup of %s to %s works again"
                            .formatted(volumes(row), row.text());
            case DRILL_SUCCEEDED ->
                    "the restore drill of %s from %s succeeded".formatted(volumes(row), row.text());
            case DRILL_FAILED ->
                    "the restore drill of %s failed: %s".formatted(volumes(row), row.text());
            case SELECTOR_SET -> "selector %s schedules %s".formatted(row.other(), row.text());
            case SELECTOR_REMOVED ->
                    "selector %s no longer schedules %s".formatted(row.other(), row.text());
            case REPLICATION_CHANGED ->
                    "replication group %s %s".formatted(row.other(), row.text());
            case SELECTOR_UNMATCHED ->
                    "volume %s no longer matches selector %s, which schedules %s"
                            .formatted(row.volume(), row.other(), row.text());
            case VOLUME_DELETED ->
                    "volume "
                            + row.volume()
                            + " was deleted"
                            + (row.count() == 0
                                    ? ""
                                    : ", and can be undeleted until " + Times.utc(row.count()));
            case VOLUME_UNDELETED ->
                    "volume %s (id %s) was undeleted".formatted(row.volume(), row.count());
            case VOLUME_PURGED ->
                    "deleted volume %s~%s was purged %s"
                            .formatted(row.volume(), row.count(), row.text())
                            .strip();
            case VOLUME_PROTECTED -> "volume " + row.volume() + " is protected from deletion";
            case VOLUME_UNPROTECTED ->
                    "volume " + row.volume() + " is no longer protected from deletion";
            case VOLUME_TAKEN_OVER ->
                    row.server() + " took over volume " + row.volume() + " from " + row.other();
            case MIRROR_LEFT ->
                    "volume " + row.volume() + " continues without its mirror on " + row.server();
            case MIRROR_RETURNED ->
                    "the mirror of volume " + row.volume() + " on " + row.server() + " is in sync";
            case WRITES_LOST -> "volume " + row.volume() + " may have lost unflushed writes";
            case OVERRIDDEN ->
                    "volume %s continues with the stale mirror on %s after an operator's override (%s)"
                            .formatted(row.volume(), row.server(), row.text());
            case SERVER_JOINED -> row.server() + " joined the cluster";
            case SERVER_RESTARTED -> row.server() + " was restarted";
            case SERVER_GONE -> row.server() + " is down";
            case SERVER_RETURNED -> row.server() + " is back";
            case SERVER_DRAINING -> row.server() + " is being drained";
            case SERVER_UNDRAINED -> row.server() + " may hold mirrors again";
            case MAINTENANCE_ENTERED ->
                    row.server() + " is in maintenance mode until " + Times.utc(row.count());
            case MAINTENANCE_EXITED -> row.server() + " left maintenance mode";
            case MAINTENANCE_EXPIRED -> "the maintenance mode of " + row.server() + " expired";
            case SERVER_REMOVED -> row.server() + " was removed";
            case DEVICE_ADDED -> device + " was added";
            case DEVICE_SLOW -> device + " is slow: " + row.text();
            case DEVICE_NO_LONGER_SLOW -> device + " is no longer slow";
            case DEVICE_FAILED -> device + " failed";
            case DEVICE_RETURNED -> device + " is online again";
            case DEVICE_ROLLED_BACK ->
                    "%s was rolled back to an older state: %d of its mirrors are not trusted"
                            .formatted(device, row.count());
            case DEVICE_DRAINING -> device + " is being drained";
            case DEVICE_UNDRAINED -> device + " may hold mirrors again";
            case MIRROR_MOVED ->
                    "a mirror of extent %d of volume %s moved from %s to %s:%s"
                            .formatted(
                                    row.count(),
                                    row.volume(),
                                    row.text(),
                                    row.server(),
                                    row.other());
            case MOVE_CANCELLED ->
                    "the move of a mirror of extent %d of volume %s from %s to %s:%s was cancelled"
                            .formatted(
                                    row.count(),
                                    row.volume(),
                                    row.text(),
                                    row.server(),
                                    row.other());
            case DEVICE_REMOVED -> device + " was removed";
            case SETTINGS_CHANGED -> "the cluster's settings were changed";
            case VOLUME_RENAMED -> "volume " + row.text() + " was renamed to " + row.volume();
            case TOKEN_CREATED ->
                    "token %s was created, valid until %s"
                            .formatted(row.text(), Times.utc(row.count()));
            case MACHINES_CHANGED, HOST_KEY_CHANGED, STORE_CHANGED -> row.text();
            case TOKEN_REVOKED -> "token " + row.text() + " was revoked";
            case API_REQUEST -> row.text();
            case REWRITE_STARTED ->
                    "volume %s is being rewritten: %s".formatted(row.volume(), row.text());
            case REWRITE_ENDED ->
                    "the rewrite of volume %s was %s: %s"
                            .formatted(row.volume(), row.other(), row.text());
            case SOURCE_ENDED ->
                    "volume %s has %s its source: %s"
                            .formatted(row.volume(), row.other(), row.text());
            case UNKNOWN -> "an event that this version does not know";
        };
    }

    /** The volumes of a backup schedule. */
    private static String volumes(NewsRow row) {
        return "volume "
                + row.volume()
                + (row.count() > 1 ? " and " + (row.count() - 1) + " more" : "");
    }

    @Override
    public String text() {
        return events.isEmpty()
                ? "no events are recorded"
                : events.stream().map(Event::text).collect(Collectors.joining("\n"));
    }
}
