package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;

/** Applies changes of the settings for deletion. */
final class DeletionChanges {

    private static final ApplyResult DONE = new ApplyResult.Applied(new Answer.Done());

    private DeletionChanges() {}

    static ApplyResult configured(Tables tables, Event.DeletionConfigured e) {
        tables.table(Schema.DELETION_SETTINGS).put(DeletionSettings.KEY, e.settings());
        return DONE;
    }
}
