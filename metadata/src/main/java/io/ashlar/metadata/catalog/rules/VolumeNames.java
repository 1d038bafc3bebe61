package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;

/** Names volumes in the leader's messages. */
public final class VolumeNames {

    private VolumeNames() {}

    /** Returns the text that names a volume to an operator ({@link VolumeReference}). */
    public static String of(TablesView tables, VolumeRow volume) {
        return VolumeReference.of(volume, Views.hasName(tables, volume));
    }
}
