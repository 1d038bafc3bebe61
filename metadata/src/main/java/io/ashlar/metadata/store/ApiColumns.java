package io.ashlar.metadata.store;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.codec.OperationCodec;
import io.ashlar.metadata.codec.TokenCodec;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.ReceiptNumber;
import io.ashlar.metadata.model.ReceiptRange;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.proto.Rows;
import java.util.UUID;

/** The storage layout of the tables that came with the management API. See {@link Column}. */
final class ApiColumns {

    static final Column<String, VolumeId> FORMER_NAMES =
            new Column<>(
                    Database.DEFAULT,
                    "former_names",
                    Keys::text,
                    Keys::text,
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)),
                    _ -> Store.FOURTH_FORMAT);

    static final Column<Long, TokenRow> TOKENS =
            new Column<>(
                    Database.DEFAULT,
                    "tokens",
                    Keys::number,
                    Keys::number,
                    row -> TokenCodec.encode(row).toByteArray(),
                    Column.parser("tokens", Rows.TokenRow.parser(), TokenCodec::decode),
                    _ -> Store.FOURTH_FORMAT);

    static final Column<String, Quota> PREFIX_USAGE =
            new Column<>(
                    Database.DEFAULT,
                    "prefix_usage",
                    Keys::text,
                    Keys::text,
                    row -> TokenCodec.encode(row).toByteArray(),
                    Column.parser("prefix_usage", Rows.Quota.parser(), TokenCodec::decode),
                    _ -> Store.FOURTH_FORMAT);

    static final Column<TokenKey, Receipt> RECEIPTS =
            new Column<>(
                    Database.DEFAULT,
                    "receipts",
                    ApiColumns::bytes,
                    ApiColumns::tokenKey,
                    row -> TokenCodec.encode(row).toByteArray(),
                    Column.parser("receipts", Rows.Receipt.parser(), TokenCodec::decode),
                    _ -> Store.FOURTH_FORMAT);

    static final Column<ReceiptNumber, UUID> RECEIPT_ORDER =
            new Column<>(
                    Database.DEFAULT,
                    "receipt_order",
                    key -> Keys.pair(key.token(), key.number()),
                    bytes -> new ReceiptNumber(Keys.number(bytes), Keys.second(bytes)),
                    Keys::uuid,
                    Keys::uuid,
                    _ -> Store.FOURTH_FORMAT);

    static final Column<Long, ReceiptRange> RECEIPT_RANGES =
            new Column<>(
                    Database.DEFAULT,
                    "receipt_ranges",
                    Keys::number,
                    Keys::number,
                    row -> Keys.pair(row.first(), row.next()),
                    bytes -> new ReceiptRange(Keys.number(bytes), Keys.second(bytes)),
                    _ -> Store.FOURTH_FORMAT);

    static final Column<TokenKey, StoredOperation> OPERATIONS =
            new Column<>(
                    Database.DEFAULT,
                    "operations",
                    ApiColumns::bytes,
                    ApiColumns::tokenKey,
                    row -> OperationCodec.encode(row).toByteArray(),
                    Column.parser(
                            "operations", Rows.StoredOperation.parser(), OperationCodec::decode),
                    _ -> Store.FOURTH_FORMAT);

    static final Column<UUID, Long> OPERATION_OWNERS =
            new Column<>(
                    Database.DEFAULT,
                    "operation_owners",
                    Keys::uuid,
                    Keys::uuid,
                    Keys::number,
                    Keys::number,
                    _ -> Store.FOURTH_FORMAT);

    private ApiColumns() {}

    private static byte[] bytes(TokenKey key) {
        return Keys.join(Keys.number(key.token()), Keys.uuid(key.id()));
    }

    private static TokenKey tokenKey(byte[] bytes) {
        return new TokenKey(Keys.number(bytes), new UUID(Keys.second(bytes), Keys.last(bytes)));
    }
}
