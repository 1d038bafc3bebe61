package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides what a rename does with a volume's old name. NBD clients reconnect by name, and the
 * tables cannot tell whether a disconnected client will return. So the name of a volume that was
 * ever attached stays reserved for it, until a user frees the name.
 */
public final class RenameRule {

    /** The maximum number of former names of a volume. */
    public static final int MAX_FORMER_NAMES = 16;

    private RenameRule() {}

    /** Whether another volume has this name, or reserves it. */
    public static boolean isTaken(TablesView tables, String name, VolumeId volume) {
        return tables.names()
                .get(name)
                .or(() -> tables.table(Schema.FORMER_NAMES).get(name))
                .filter(id -> !id.equals(volume))
                .isPresent();
    }

    /** Returns the former names that a volume has after a rename that frees none. */
    public static List<String> formerNames(VolumeRow volume, String to) {
        List<String> names = new ArrayList<>(volume.formerNames());
        if (volume.lease().epoch() > 0 || nbdNode(volume).isPresent()) {
            names.add(volume.name());
        }
        names.remove(to);
        return names;
    }

    /** Returns why a volume's names cannot be freed now, or empty if they can. */
    public static Optional<String> user(TablesView tables, VolumeRow volume) {
        Optional<String> node = nbdNode(volume);
        if (node.isPresent()) {
            return node.map("it is published to NBD node '%s'"::formatted);
        }
        if (Views.namedSnapshots(tables, volume.id()).stream()
                .anyMatch(row -> JobRule.owns(tables, row))) {
            return Optional.of("a scheduled backup is reading it");
        }
        // A volume that is published only to NVMe hosts admits no NBD client. An expired holder
        // counts, because its clients may be waiting to reconnect.
        return volume.lease()
                .holder()
                .filter(_ -> volume.publications().rows().isEmpty())
                .map(holder -> "it is in use on server '%s'".formatted(holder.server()));
    }

    private static Optional<String> nbdNode(VolumeRow volume) {
        return volume.publications().rows().stream()
                .map(Publications.Publication::node)
                .filter(node -> !Publications.isHost(node))
                .findFirst();
    }
}
