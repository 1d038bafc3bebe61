package io.ashlar.metadata.store;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.codec.HoldCodec;
import io.ashlar.metadata.codec.RewriteCodec;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.proto.internal.Rewrites;
import java.util.UUID;

/** The storage layout of the tables of rewrites and holds. See {@link Column}. */
final class RewriteColumns {

    static final Column<VolumeId, RewriteRow> REWRITES =
            new Column<>(
                    Database.DEFAULT,
                    "rewrites",
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)),
                    row -> RewriteCodec.encode(row).toByteArray(),
                    Column.parser("rewrites", Rewrites.RewriteRow.parser(), RewriteCodec::decode),
                    _ -> Store.FORMAT);

    static final Column<UUID, HoldRow> HOLDS =
            new Column<>(
                    Database.DEFAULT,
                    "holds",
                    Keys::uuid,
                    Keys::uuid,
                    row -> HoldCodec.encode(row).toByteArray(),
                    Column.parser("holds", Rewrites.HoldRow.parser(), HoldCodec::decode),
                    _ -> Store.FORMAT);

    static final Column<VolumeId, Long> REWRITE_CHANGES =
            new Column<>(
                    Database.DEFAULT,
                    "rewrite_changes",
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)),
                    Keys::number,
                    Keys::number,
                    _ -> Store.FORMAT);

    private RewriteColumns() {}
}
