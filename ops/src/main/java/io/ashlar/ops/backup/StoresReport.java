package io.ashlar.ops.backup;

import io.ashlar.metadata.api.Answer;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/** The registered backup stores, by name. */
public record StoresReport(List<Store> stores) implements Report {
    /** One store. */
    public record Store(
            String name, String location, boolean encrypted, VerificationReport verification) {}

    public static StoresReport of(Answer.NamedStores all) {
        return new StoresReport(
                all.rows().stream()
                        .map(row ->
                                new Store(
                                        row.name(),
                                        row.location(),
                                        row.encrypted(),
                                        VerificationReport.of(StoreVerifications.of(all, row))))
                        .toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("NAME", "LOCATION", "ENCRYPTED", "VERIFIED");
        stores.forEach(store ->
                table.row(
                        store.name,
                        store.location,
                        store.encrypted ? "yes" : "no",
                        store.verification.summary()));
        return table.toString();
    }
}
