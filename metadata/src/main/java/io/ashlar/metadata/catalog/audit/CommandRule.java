package io.ashlar.metadata.catalog.audit;

import io.ashlar.common.config.ProcessRole;
import java.util.List;
import java.util.Set;

/**
 * How the audit log describes a command, and which processes may send it.
 *
 * @param action empty for a command that is not recorded
 * @param frequent whether a schedule or a runner can send it many times a day
 * @param processes the roles that may send it. A caller without a role always may
 */
record CommandRule(
        String action,
        String subject,
        String detail,
        boolean frequent,
        Set<ProcessRole> processes) {

    /** A command that only keeps the books of work that was recorded when it was requested. */
    static CommandRule step(ProcessRole... processes) {
        return recorded("", "").by(processes);
    }

    static CommandRule recorded(String action, Object subject) {
        return new CommandRule(action, subject.toString(), "", false, Set.of());
    }

    boolean isRecorded() {
        return !action.isEmpty();
    }

    CommandRule by(ProcessRole... roles) {
        return new CommandRule(action, subject, detail, frequent, Set.of(roles));
    }

    CommandRule often() {
        return new CommandRule(action, subject, detail, true, processes);
    }

    /** Adds {@code name=value} to the detail, unless the value is false or empty. */
    CommandRule with(String name, Object value) {
        String text = value.toString();
        if (List.of("", "false", "[]", "{}").contains(text)) {
            return this;
        }
        String more = value.equals(true) ? name : name + "=" + text;
        return new CommandRule(action, subject, (detail + " " + more).strip(), frequent, processes);
    }
}
