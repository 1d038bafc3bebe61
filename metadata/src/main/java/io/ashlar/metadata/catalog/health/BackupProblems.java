package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.ShellWord;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.stream.Stream;

/** Describes what would prevent a restore after the loss of the cluster. */
public final class BackupProblems {

    private BackupProblems() {}

    /** Describes the first damaged backups, and the first stores whose verification is late. */
    static List<Problem> find(TablesView tables, long nowMillis) {
        List<VerificationRow> rows = tables.table(Schema.VERIFICATIONS).rows();
        return Stream.concat(
                        rows.stream()
                                .flatMap(row -> row.damage().stream().map(one -> damaged(row, one)))
                                .limit(ProblemKind.MAX_LISTED),
                        rows.stream()
                                .filter(row -> row.isOverdue(nowMillis))
                                .limit(ProblemKind.MAX_LISTED)
                                .map(row -> overdue(tables, row)))
                .toList();
    }

    private static Problem damaged(VerificationRow row, VerificationRow.Damage damage) {
        String volume = damage.volume();

        List<String> names = damage.backups().stream().map(name -> volume + "@" + name).toList();
        int more = damage.count() - names.size();
        String options =
                StoreReference.options(
                        row.location(),
                        row.store().isEmpty()
                                ? damage.keySource()
                                : StoreReference.toStore(row.store()));
        String cause = Utf8.oneLine(damage.cause(), VerificationRow.MAX_TEXT);
        if (damage.isInaccessible()) {
            return ProblemKind.BACKUP_DAMAGED.of(
                    volume,
                    "the backups of '%s' in store '%s' are not accessible (%s). Correct that, and run 'ashlar backup verify %1$s %4$s'"
                            .formatted(volume, row.nameOrLocation(), cause, options));
        }
        String others =
                row.damage().size() > ProblemKind.MAX_LISTED
                        ? ". The store has damaged backups of %s%s volumes"
                                .formatted(row.moreDamage() ? "at least " : "", row.damage().size())
                        : "";
        return ProblemKind.BACKUP_DAMAGED.of(
                volume,
                "store '%s' has damaged backups: %s%s (%s). Run 'ashlar backup repair %s %s', and delete each one that stays damaged, as with 'ashlar backup delete %7$s %6$s'%8$s"
                        .formatted(
                                row.nameOrLocation(),
                                String.join(", ", names),
                                more > 0 ? " and " + more + " more" : "",
                                cause,
                                volume,
                                options,
                                names.isEmpty() ? volume : names.getFirst(),
                                others));
    }

    private static Problem overdue(TablesView tables, VerificationRow row) {
        String cause;
        if (tables.runners().rows().isEmpty()) {
            cause = "no runner is alive; start 'ashlar runner'";
        } else if (!row.claim().failure().isEmpty()) {
            cause = row.claim().failure();
        } else {
            cause = "the runners are still reading them";
        }
        return ProblemKind.VERIFICATION_OVERDUE.of(
                row.nameOrLocation(),
                "the backups in store '%s' have not all been verified within %s: %s. To change the period or the rate, add --every or --bandwidth to 'ashlar store verification %s'"
                        .formatted(
                                row.nameOrLocation(),
                                row.settings().period().orElseThrow(),
                                cause,
                                ShellWord.of(row.nameOrLocation())));
    }

    /** Returns the problems of the severity {@link ProblemKind.Severity#REMINDER}. */
    public static List<Problem> reminders(TablesView tables, LeaderView leader) {
        // A confirmation cannot be stored before an upgrade is finalized.
        Stream<Problem> kits =
                tables.table(Schema.STORES).rows().stream()
                        .filter(store ->
                                !store.kitConfirmed()
                                        && tables.version().isAtLeast(ClusterVersion.V0_4_0))
                        .map(BackupProblems::unconfirmed);
        Stream<Problem> locks =
                tables.table(Schema.VERIFICATIONS).rows().stream()
                        .filter(row -> !row.lockWarning().isEmpty())
                        .map(BackupProblems::unlocked);
        return Stream.of(leader.findings().scanned().unprotected().stream(), kits, locks)
                .flatMap(problems -> problems)
                .toList();
    }

    private static Problem unlocked(VerificationRow row) {
        return ProblemKind.LOCKS_NOT_EXTENDED.of(
                row.nameOrLocation(),
                "the protection of store '%s' is %s"
                        .formatted(row.nameOrLocation(), row.lockWarning()));
    }

    private static Problem unconfirmed(StoreRow store) {
        return ProblemKind.KIT_UNCONFIRMED.of(
                store.name(),
                "the recovery kit of store '%s' is new or has changed, so your copies are missing or outdated: copy the newest one elsewhere, then run 'ashlar store confirm %1$s'"
                        .formatted(store.name()));
    }
}
