package io.ashlar.metadata.model;

import io.ashlar.common.config.Glob;

/**
 * Selects records of the audit log. Each text is a pattern in which {@code *} matches anything. An
 * empty one selects all records.
 */
public record AuditFilter(String actor, String action, String subject, String result) {

    public static final AuditFilter ALL = new AuditFilter("", "", "", "");

    public boolean selects(AuditEntry entry) {
        return selectsActor(actor, entry.actor())
                && matches(action, entry.action())
                && (matches(subject, entry.subject()) || matches(subject + "@*", entry.subject()))
                && matches(result, entry.result());
    }

    /** A plain name also selects the token of that name, and that user on every machine. */
    public static boolean selectsActor(String pattern, String actor) {
        return matches(pattern, actor)
                || matches(Caller.TOKEN + pattern, actor)
                || matches(pattern + "@*", actor);
    }

    private static boolean matches(String pattern, String text) {
        return pattern.isEmpty() || new Glob(pattern).matches(text);
    }
}
