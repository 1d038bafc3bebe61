package io.ashlar.metadata.catalog.health;

import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;

/** Finds the steps that are left after encryption was turned on, or its master key replaced. */
public final class EncryptionReminders {
    private EncryptionReminders() {}

    public static List<Problem> of(TablesView tables, LeaderView leader) {
        EncryptionRow row = EncryptionRule.row(tables);
        List<Problem> problems = new ArrayList<>();
        if (row.kit() == EncryptionRow.Kit.UNCONFIRMED || row.kit() == EncryptionRow.Kit.OUTDATED) {
            problems.add(
                    ProblemKind.MASTER_KEY_UNSAVED.of(
                            "",
                            "%s, so encrypted data may be lost with the metadata: run ashlar encryption kit FILE, copy the file elsewhere, then run ashlar encryption confirm FILE"
                                    .formatted(
                                            row.kit() == EncryptionRow.Kit.OUTDATED
                                                    ? "the recovery kit of the master keys is outdated"
                                                    : "the master key has no confirmed recovery kit")));
        }
        int plain = leader.findings().scanned().unencrypted();
        if (row.required() && plain > 0) {
            problems.add(
                    ProblemKind.NOT_ENCRYPTED.of(
                            "",
                            "%s from before encryption was turned on, and not encrypted: see 'ashlar encryption show'"
                                    .formatted(
                                            plain == 1 ? "1 volume is" : plain + " volumes are")));
        }
        return problems;
    }
}
