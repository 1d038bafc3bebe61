package io.ashlar.ops.backup;

import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/** The registered backup stores, by name. */
public record StoresReport(List<Store> stores) implements Report {
    /** One store. */
    public record Store(String name, String location, boolean encrypted) {}

    public static StoresReport of(List<StoreRow> rows) {
        return new StoresReport(
                rows.stream()
                        .map(row -> new Store(row.name(), row.location(), row.encrypted()))
                        .toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("NAME", "LOCATION", "ENCRYPTED");
        stores.forEach(
                store -> table.row(store.name, store.location, store.encrypted ? "yes" : "no"));
        return table.toString();
    }
}
