package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;

/** Looks up the cluster's settings for deletion. */
public final class DeletionRule {

    private DeletionRule() {}

    public static DeletionSettings settings(TablesView tables) {
        return tables.table(Schema.DELETION_SETTINGS)
                .get(DeletionSettings.KEY)
                .orElse(DeletionSettings.DEFAULT);
    }
}
