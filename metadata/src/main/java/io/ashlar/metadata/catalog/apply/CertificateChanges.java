package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;

/** Applies the daemons' reports of their certificates. */
final class CertificateChanges {
    private CertificateChanges() {}

    static Outcome reported(Tables tables, Event.CertificatesReported e) {
        Table<String, CertificateRow> rows = tables.table(Schema.CERTIFICATES);
        e.obsolete().forEach(daemon -> rows.remove(daemon.key()));
        if (e.row().certificates().isEmpty()) {
            rows.remove(e.row().daemon().key());
        } else {
            rows.put(e.row().daemon().key(), e.row());
        }
        return Outcome.DONE;
    }
}
