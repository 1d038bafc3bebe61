package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.metadata.catalog.rules.MachineRule;
import io.ashlar.metadata.catalog.rules.SealedRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.model.JoinTokenRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;

/**
 * Applies the changes of machines and their credentials: join tokens, certificates and the keys of
 * NVMe hosts.
 */
final class MachineChanges {
    private MachineChanges() {}

    /** The check of the version also keeps two machines from using one token. */
    static Outcome changed(Tables tables, Event.MachinesChanged e) {
        Table<String, JoinTokenRow> tokens = tables.table(Schema.JOIN_TOKENS);
        if (MachineRule.version(tables) != e.expected()
                || e.token().filter(row -> tokens.get(row.hash()).isEmpty()).isPresent()) {
            return new Outcome.Stale("the machines or the join token changed meanwhile");
        }
        HostKeyRule.removeOfFormerMachines(tables, e.list());
        tables.put(Schema.MACHINES, MachineRule.KEY, e.list());
        e.token().ifPresent(row -> tokens.put(row.hash(), row));
        return Outcome.DONE;
    }

    static Outcome tokensChanged(Tables tables, Event.JoinTokensChanged e) {
        Table<String, JoinTokenRow> tokens = tables.table(Schema.JOIN_TOKENS);
        if (e.added().flatMap(row -> tokens.get(row.hash())).isPresent()
                || !e.removed().stream()
                        .allMatch(row -> tokens.get(row.hash()).equals(Optional.of(row)))) {
            return new Outcome.Stale("a join token changed meanwhile");
        }
        e.removed().forEach(row -> tokens.remove(row.hash()));
        e.added().ifPresent(row -> tokens.put(row.hash(), row));
        return Outcome.DONE;
    }

    static Outcome resealed(Tables tables, Event.SecretsResealed e) {
        if (!SealedRule.areStored(tables, e.expected())) {
            return new Outcome.Stale("a secret has changed meanwhile");
        }
        e.next().forEach(secret -> SealedRule.write(tables, secret));
        return Outcome.DONE;
    }

    static Outcome certificatesReported(Tables tables, Event.CertificatesReported e) {
        Table<String, CertificateRow> rows = tables.table(Schema.CERTIFICATES);
        e.obsolete().forEach(daemon -> rows.remove(daemon.key()));
        if (e.row().certificates().isEmpty()) {
            rows.remove(e.row().daemon().key());
        } else {
            rows.put(e.row().daemon().key(), e.row());
        }
        return Outcome.DONE;
    }

    static Outcome hostKeyChanged(Tables tables, Event.HostKeyChanged e) {
        if (!HostKeyRule.find(tables, e.host()).equals(e.expected())) {
            return new Outcome.Stale("the key of " + e.host() + " has changed meanwhile");
        }
        HostKeyRule.set(tables, e.host(), e.next());
        return Outcome.DONE;
    }
}
