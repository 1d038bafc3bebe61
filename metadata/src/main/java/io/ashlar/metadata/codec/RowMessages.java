package io.ashlar.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ashlar.common.api.Internal;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.proto.Rows;
import io.ashlar.metadata.proto.internal.Rewrites;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Encodes and decodes the rows that the tables store as protobuf messages. */
@Internal
public final class RowMessages {

    private record Codec(
            Parser<? extends MessageLite> parser,
            Function<Object, MessageLite> encode,
            Function<MessageLite, Object> decode) {}

    private static final Map<Class<?>, Codec> CODECS =
            Map.ofEntries(
                    codec(
                            VolumeRow.class,
                            Rows.VolumeRow.class,
                            Rows.VolumeRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            ExtentRow.class,
                            Rows.ExtentRow.class,
                            Rows.ExtentRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            LocationRow.class,
                            Rows.LocationRow.class,
                            Rows.LocationRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            ServerRow.class,
                            Rows.ServerRow.class,
                            Rows.ServerRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            DeviceRow.class,
                            Rows.DeviceRow.class,
                            Rows.DeviceRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            Usage.class,
                            Rows.UsageRow.class,
                            Rows.UsageRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            SnapshotRow.class,
                            Rows.SnapshotRow.class,
                            Rows.SnapshotRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            ScheduleRow.class,
                            Rows.ScheduleRow.class,
                            Rows.ScheduleRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            ClusterRow.class,
                            Rows.ClusterRow.class,
                            Rows.ClusterRow.parser(),
                            RowCodec::encode,
                            RowCodec::decode),
                    codec(
                            NewsRow.class,
                            Rows.NewsRow.class,
                            Rows.NewsRow.parser(),
                            NewsCodec::encode,
                            NewsCodec::decode),
                    codec(
                            NewsRange.class,
                            Rows.NewsRange.class,
                            Rows.NewsRange.parser(),
                            NewsCodec::encode,
                            NewsCodec::decode),
                    codec(
                            JobRow.class,
                            Rows.JobRow.class,
                            Rows.JobRow.parser(),
                            JobCodec::encode,
                            JobCodec::decode),
                    codec(
                            RunnerRow.class,
                            Rows.RunnerRow.class,
                            Rows.RunnerRow.parser(),
                            JobCodec::encode,
                            JobCodec::decode),
                    codec(
                            BackupRow.class,
                            Rows.BackupRow.class,
                            Rows.BackupRow.parser(),
                            JobCodec::encode,
                            JobCodec::decode),
                    codec(
                            TokenRow.class,
                            Rows.TokenRow.class,
                            Rows.TokenRow.parser(),
                            TokenCodec::encode,
                            TokenCodec::decode),
                    codec(
                            Quota.class,
                            Rows.Quota.class,
                            Rows.Quota.parser(),
                            TokenCodec::encode,
                            TokenCodec::decode),
                    codec(
                            Receipt.class,
                            Rows.Receipt.class,
                            Rows.Receipt.parser(),
                            TokenCodec::encode,
                            TokenCodec::decode),
                    codec(
                            StoredOperation.class,
                            Rows.StoredOperation.class,
                            Rows.StoredOperation.parser(),
                            OperationCodec::encode,
                            OperationCodec::decode),
                    codec(
                            RewriteRow.class,
                            Rewrites.RewriteRow.class,
                            Rewrites.RewriteRow.parser(),
                            RewriteCodec::encode,
                            RewriteCodec::decode),
                    codec(
                            HoldRow.class,
                            Rewrites.HoldRow.class,
                            Rewrites.HoldRow.parser(),
                            HoldCodec::encode,
                            HoldCodec::decode));

    private RowMessages() {}

    private static <V, P extends MessageLite> Map.Entry<Class<?>, Codec> codec(
            Class<V> type,
            Class<P> message,
            Parser<P> parser,
            Function<V, P> encode,
            Function<P, V> decode) {
        return Map.entry(
                type,
                new Codec(
                        parser,
                        row -> encode.apply(type.cast(row)),
                        p -> decode.apply(message.cast(p))));
    }

    /** Encodes a row. */
    public static <V> byte[] toBytes(Class<V> type, V row) {
        return Objects.requireNonNull(CODECS.get(type)).encode().apply(row).toByteArray();
    }

    /**
     * Decodes a row of the named table.
     *
     * @throws StorageException {@code CORRUPT} if the bytes are not a valid row
     */
    public static <V> V fromBytes(String table, Class<V> type, byte[] bytes) {
        Codec codec = Objects.requireNonNull(CODECS.get(type));
        try {
            return type.cast(codec.decode().apply(codec.parser().parseFrom(bytes)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "table " + table + " holds a row that cannot be read: " + e.getMessage(),
                    e);
        }
    }
}
