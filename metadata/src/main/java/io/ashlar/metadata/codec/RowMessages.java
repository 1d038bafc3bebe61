package io.ashlar.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.proto.AuditMessages;
import io.ashlar.metadata.proto.DeletionRows;
import io.ashlar.metadata.proto.DrillRows;
import io.ashlar.metadata.proto.EncryptionMessages;
import io.ashlar.metadata.proto.HistoryMessages;
import io.ashlar.metadata.proto.HostKeyMessages;
import io.ashlar.metadata.proto.LabelRows;
import io.ashlar.metadata.proto.MachineMessages;
import io.ashlar.metadata.proto.ReceiverRows;
import io.ashlar.metadata.proto.ReplicationRows;
import io.ashlar.metadata.proto.Rewrites;
import io.ashlar.metadata.proto.Rows;
import io.ashlar.metadata.proto.Selectors;
import io.ashlar.metadata.proto.SourceRows;
import io.ashlar.metadata.proto.StoreRows;
import io.ashlar.metadata.proto.Warnings;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Encodes and decodes the rows that the tables store as protobuf messages. */
public final class RowMessages {

    private record Codec(Parser<? extends MessageLite> parser, Conversion conversion) {}

    /** The outer classes of the {@code .proto} files that have rows. */
    private static final List<Class<?>> FILES =
            List.of(
                    Rows.class,
                    AuditMessages.class,
                    Rewrites.class,
                    Warnings.class,
                    MachineMessages.class,
                    Selectors.class,
                    DrillRows.class,
                    StoreRows.class,
                    ReceiverRows.class,
                    SourceRows.class,
                    HostKeyMessages.class,
                    HistoryMessages.class,
                    EncryptionMessages.class,
                    DeletionRows.class,
                    LabelRows.class,
                    ReplicationRows.class);

    private static final Map<Class<?>, Codec> CODECS = new ConcurrentHashMap<>();

    private RowMessages() {}

    private static Codec codec(Class<?> type) {
        Conversion conversion =
                HandwrittenConversions.of(type)
                        .orElseGet(() -> RecordMapper.conversion(type, message(type)));
        return new Codec(MessageField.empty(conversion.wire()).getParserForType(), conversion);
    }

    private static Class<?> message(Class<?> type) {
        String name = type == Usage.class ? "UsageRow" : type.getSimpleName();
        return FILES.stream()
                .flatMap(file -> Reflection.nested(file, name).stream())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no message for " + type.getName()));
    }

    /** Encodes a row. */
    public static <V> byte[] toBytes(Class<V> type, V row) {
        Codec codec = CODECS.computeIfAbsent(type, RowMessages::codec);
        return ((MessageLite) codec.conversion().encode(row)).toByteArray();
    }

    /**
     * Decodes a row of the named table.
     *
     * @throws StorageException {@code CORRUPT} if the bytes are not a valid row
     */
    public static <V> V fromBytes(String table, Class<V> type, byte[] bytes) {
        return type == SnapshotRow.class
                ? type.cast(
                        StoredSnapshots.decode(bytes, row -> parse(table, SnapshotRow.class, row)))
                : parse(table, type, bytes);
    }

    private static <V> V parse(String table, Class<V> type, byte[] bytes) {
        Codec codec = CODECS.computeIfAbsent(type, RowMessages::codec);
        try {
            return type.cast(codec.conversion().decode(codec.parser().parseFrom(bytes)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "table " + table + " holds a row that cannot be read: " + e.getMessage(),
                    e);
        }
    }
}
