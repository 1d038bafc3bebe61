package io.ashlar.metadata.codec;

import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.proto.Rows;

/** Encodes and decodes the rows in an export of the mapping tables. */
public final class TableRowCodec {

    private static final Kinds<TableRow> KINDS = new Kinds<>(TableRow.class, Rows.TableRow.class);

    private TableRowCodec() {}

    /** Converts to protobuf. */
    public static Rows.TableRow encode(TableRow row) {
        Rows.TableRow.Builder p = Rows.TableRow.newBuilder();
        KINDS.encode(row, p);
        return p.build();
    }

    /**
     * Converts from protobuf.
     *
     * @throws IllegalArgumentException if a value is out of range
     * @throws io.ashlar.common.error.StorageException {@code WRONG_VERSION} for a row of a table
     *     that only a later version has
     */
    public static TableRow decode(Rows.TableRow p) {
        return switch (p.getKindCase()) {
            case KIND_NOT_SET -> throw Parsing.unknownKind("row");
            default -> KINDS.decode(p.getKindCase(), p);
        };
    }
}
