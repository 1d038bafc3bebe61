package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.StoreRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;

/** Validates changes of the encryption setting and of the cluster's master keys. */
final class EncryptionPlans {
    private static final int MAX_SEALED_LENGTH = 512;

    private EncryptionPlans() {}

    static Plan configure(TablesView tables, LeaderView leader, Command.ConfigureEncryption c) {
        EncryptionRow now = EncryptionRule.row(tables);
        EncryptionRow next = c.row().next();
        if (now.equals(c.row()) || now.equals(next)) {
            return Plan.DONE;
        }
        if (now.version() != c.row().version()) {
            throw Refusal.conflict("the cluster's master keys were changed meanwhile: try again");
        }
        checkKeys(now, next);
        boolean turnsOn = next.required() && !now.required();
        if (turnsOn) {
            checkSelectors(tables);
        }
        if (next.current().isPresent() && (turnsOn || !next.current().equals(now.current()))) {
            checkServers(tables, leader, now, next.current().get(), turnsOn);
        }
        return new Plan.Proposed(new Event.EncryptionConfigured(next));
    }

    private static void checkKeys(EncryptionRow now, EncryptionRow next) {
        if (next.keys().size() > EncryptionRow.MAX_KEYS) {
            throw Refusal.invalid(
                    "a cluster has at most %s master keys".formatted(EncryptionRow.MAX_KEYS));
        }
        if (next.keys().stream()
                        .anyMatch(key ->
                                key.sealed().isEmpty() || key.sealed().length() > MAX_SEALED_LENGTH)
                || (next.current().isPresent() && next.usedKeys().isEmpty())) {
            throw Refusal.invalid("a master key is missing or malformed");
        }
        if (!next.usedKeys().stream()
                .map(EncryptionRow.Key::id)
                .toList()
                .containsAll(now.usedKeys().stream().map(EncryptionRow.Key::id).toList())) {
            throw Refusal.invalid("a master key that was in use cannot be removed");
        }
    }

    /** A selector with a store without a key could back up none of the new volumes. */
    private static void checkSelectors(TablesView tables) {
        for (SelectorRow row : tables.table(Schema.SELECTORS).rows()) {
            if (row.settings()
                    .backup()
                    .filter(task -> !StoreRule.encrypts(tables, task))
                    .isPresent()) {
                throw Refusal.invalid(
                        "the backups of selector %s have no key, so encrypted volumes would get none: set the selector again with a store that has a key"
                                .formatted(row.text()));
            }
        }
    }

    /** A server that lacks the previous key too does not delay a replacement. */
    private static void checkServers(
            TablesView tables, LeaderView leader, EncryptionRow now, MasterId key, boolean all) {
        leader.requireReports(tables);
        for (ServerId server : Views.liveServers(tables)) {
            ServerReport report = leader.report(server);
            if (!report.has(key) && (all || now.current().filter(report::has).isPresent())) {
                throw new Refusal(
                        ErrorCode.LOCKED,
                        "server '%s' has not loaded master key '%s': it needs the cluster's sealing.key in its TLS directory"
                                .formatted(server, key.name()));
            }
        }
    }
}
