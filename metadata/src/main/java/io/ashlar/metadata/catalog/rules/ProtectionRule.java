package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.stream.Stream;

/** Decides which backup schedules, and which backups, belong to an administrator. */
public final class ProtectionRule {
    private ProtectionRule() {}

    public static boolean isProtected(TablesView tables, long job) {
        return tables.table(Schema.PROTECTED_JOBS).get(job).isPresent();
    }

    /** Returns the stores of a volume's protected schedules, and of those from selectors. */
    public static List<String> stores(TablesView tables, String volume) {
        return VolumeSchedules.jobs(tables, Views.ids(tables, List.of(volume))).stream()
                .filter(job -> isAdministrators(tables, job))
                .map(job -> job.task().store())
                .toList();
    }

    private static boolean isAdministrators(TablesView tables, JobRow job) {
        return isProtected(tables, job.id()) || SelectorRule.isDerived(tables, job);
    }

    /**
     * Refuses a command with which a tenant would change or remove a protected schedule, or
     * displace its backups.
     */
    public static void check(TablesView tables, TokenRow token, Command command) {
        if (token.role() != Role.ADMIN
                && changedBy(tables, command).anyMatch(job -> isProtected(tables, job))) {
            throw new Refusal(
                    ErrorCode.DENIED,
                    "an administrator has set this backup schedule, so only an administrator may change or remove it");
        }
        if (token.role() != Role.ADMIN
                && command instanceof Command.RequestJob c
                && tables.jobs()
                        .get(c.job())
                        .filter(job ->
                                isAdministrators(tables, job) && job.task().keep().last() > 0)
                        .isPresent()) {
            throw new Refusal(
                    ErrorCode.DENIED,
                    "an administrator has set this backup schedule, and an extra run would make one of its backups expire: create a backup instead");
        }
    }

    private static Stream<Long> changedBy(TablesView tables, Command command) {
        return switch (command) {
            case Command.RemoveJob c -> Stream.of(c.job());
            case Command.SetSchedule c ->
                    VolumeSchedules.samePurpose(
                                    tables, Views.ids(tables, c.volumes()), c.settings())
                            .stream()
                            .map(Schedule::id);
            default -> Stream.empty();
        };
    }
}
