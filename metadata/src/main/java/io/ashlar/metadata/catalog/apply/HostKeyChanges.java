package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.Tables;

/** Applies the changes of NVMe hosts' keys. */
final class HostKeyChanges {
    private HostKeyChanges() {}

    static Outcome changed(Tables tables, Event.HostKeyChanged e) {
        if (!HostKeyRule.find(tables, e.host()).equals(e.expected())) {
            return new Outcome.Stale("the key of " + e.host() + " has changed meanwhile");
        }
        HostKeyRule.set(tables, e.host(), e.next());
        return Outcome.DONE;
    }
}
