package io.ashlar.metadata.codec;

import io.ashlar.metadata.model.ExtentCuts;
import io.ashlar.metadata.model.Owner;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.proto.Rows;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Encodes and decodes the parts of rows that {@link RecordMapper} cannot convert by name. */
final class RowCodec {

    /** Links the conversion of snapshots only when one is used. */
    private static final class Snapshots {
        static final Conversion BY_NAME =
                RecordMapper.message(SnapshotRow.class, Rows.SnapshotRow.class);
    }

    /** Likewise for owners. */
    private static final class Owners {
        static final Conversion BY_NAME = RecordMapper.message(Owner.class, Rows.Owner.class);
    }

    private RowCodec() {}

    static Rows.Uuid encode(UUID value) {
        return Rows.Uuid.newBuilder()
                .setHigh(value.getMostSignificantBits())
                .setLow(value.getLeastSignificantBits())
                .build();
    }

    static UUID decode(Rows.Uuid p) {
        return new UUID(p.getHigh(), p.getLow());
    }

    /** The accessor {@code node()} would omit the suffix of the stored name. */
    static Rows.Publication encode(Publications.Publication row) {
        Rows.Publication.Builder encoded =
                Rows.Publication.newBuilder()
                        .setNumber(row.number())
                        .setNode(row.storedNode())
                        .setReadOnly(row.readOnly())
                        .setShared(row.shared());
        row.owner().ifPresent(owner -> encoded.setOwner((Rows.Owner) Owners.BY_NAME.encode(owner)));
        return encoded.build();
    }

    static Publications.Publication decode(Rows.Publication p) {
        return new Publications.Publication(
                p.getNumber(),
                p.getNode(),
                p.getReadOnly(),
                p.getShared(),
                p.hasOwner()
                        ? Optional.of((Owner) Owners.BY_NAME.decode(p.getOwner()))
                        : Optional.empty());
    }

    /** An abridged row has its first point, and the number of the others. */
    static Rows.SnapshotRow encode(SnapshotRow row) {
        if (!row.isAbridged()) {
            return (Rows.SnapshotRow) Snapshots.BY_NAME.encode(row);
        }
        return encode(row.taken(List.of(row.cuts().getFirst()))).toBuilder()
                .setOmittedCuts(row.cuts().size() - 1)
                .build();
    }

    static SnapshotRow decode(Rows.SnapshotRow p) {
        SnapshotRow row = (SnapshotRow) Snapshots.BY_NAME.decode(p);
        return p.getCutsCount() == 1 && p.getOmittedCuts() > 0
                ? row.taken(ExtentCuts.abridged(row.cuts().getFirst(), 1 + p.getOmittedCuts()))
                : row;
    }
}
