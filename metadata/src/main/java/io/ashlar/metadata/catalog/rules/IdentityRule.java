package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.IdentityRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Decides which volume has which {@link DiskIdentity}. No two volumes of a cluster have the same,
 * because a host would mount the wrong one.
 */
public final class IdentityRule {
    private IdentityRule() {}

    /** Returns a volume's identity, unless that is its own. */
    public static Optional<DiskIdentity> adopted(TablesView tables, VolumeId volume) {
        return tables.table(Schema.IDENTITIES).get(volume).map(IdentityRow::identity);
    }

    public static DiskIdentity of(TablesView tables, VolumeId volume) {
        return adopted(tables, volume)
                .orElseGet(() -> new DiskIdentity(tables.cluster().id().orElseThrow(), volume));
    }

    /** Returns the volume that has an identity. It may be deleted. */
    public static Optional<VolumeRow> holder(TablesView tables, DiskIdentity identity) {
        return tables.volumes()
                .get(
                        tables.table(Schema.IDENTITY_HOLDERS)
                                .get(identity.uuid())
                                .orElse(identity.volume()))
                .filter(row -> of(tables, row.id()).equals(identity));
    }

    /**
     * Returns the reason why a volume cannot adopt an identity. It names no other volume, which may
     * be another tenant's.
     */
    public static Optional<String> obstacle(TablesView tables, IdentityRow wanted) {
        Optional<VolumeRow> volume = tables.volumes().get(wanted.volume()).filter(VolumeRow::live);
        DiskIdentity identity = wanted.identity();
        if (volume.isEmpty()) {
            return Optional.of("the volume was deleted");
        }
        if (!volume.get().publications().hosts().isEmpty()) {
            return Optional.of("the volume is published to an NVMe host");
        }
        if (tables.cluster().id().orElseThrow().equals(identity.cluster())
                && identity.volume().value() >= tables.cluster().next().nextVolume()) {
            return Optional.of("a future volume of this cluster will have that NVMe UUID");
        }
        return holder(tables, identity)
                .filter(VolumeRow::live)
                .map(_ -> "another volume of this cluster has that NVMe UUID");
    }
}
