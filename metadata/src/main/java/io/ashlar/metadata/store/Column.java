package io.ashlar.metadata.store;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.codec.JobCodec;
import io.ashlar.metadata.codec.NewsCodec;
import io.ashlar.metadata.codec.RowCodec;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.EndedSnapshot;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SnapshotHeir;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.proto.Rows;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The storage layout of a table: its column family, and the encoding of its keys and rows. Encoded
 * keys sort in the same order as the keys that they encode.
 *
 * <p>Tables added after the first version share the column family "default", and prefix their keys
 * with the table's name. They cannot have their own column families, because metadata peers send
 * each other their databases, and an earlier version cannot open a database with an unknown column
 * family.
 *
 * @param number the index of the table's column family: 0 for "default", and from 1 for the others
 * @param keyBytes the function that encodes a key, without the table's prefix
 * @param format the function that returns the lowest database format version that can store a given
 *     row
 */
record Column<K, V>(
        int number,
        String name,
        Function<K, byte[]> keyBytes,
        Function<byte[], K> key,
        Function<V, byte[]> rowBytes,
        Function<byte[], V> row,
        ToLongFunction<V> format) {

    /** Defines a table that earlier versions either know or can safely ignore. */
    Column(
            int number,
            String name,
            Function<K, byte[]> keyBytes,
            Function<byte[], K> key,
            Function<V, byte[]> rowBytes,
            Function<byte[], V> row) {
        this(number, name, keyBytes, key, rowBytes, row, _ -> Store.FIRST_FORMAT);
    }

    static final Column<VolumeId, VolumeRow> VOLUMES =
            new Column<>(
                    1,
                    "volumes",
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)),
                    row -> RowCodec.encode(row).toByteArray(),
                    parser("volumes", Rows.VolumeRow.parser(), RowCodec::decode),
                    Column::formatOf);

    /**
     * Returns the database format that a volume's row requires. The first version would drop a
     * volume's publications, limits and key, so it must not open a database that has any. Versions
     * of the second format would drop the rules for its mirrors, and those of the third its block
     * size, labels and former names.
     */
    private static long formatOf(VolumeRow row) {
        if (row.blockBytes() != VolumeRow.DEFAULT_BLOCK_BYTES
                || !row.labels().isEmpty()
                || !row.formerNames().isEmpty()) {
            return Store.FOURTH_FORMAT;
        }
        if (row.policy().hasMirrorRules()) {
            return Store.THIRD_FORMAT;
        }
        boolean plain =
                row.publications().equals(Publications.NONE)
                        && row.policy().limits().equals(VolumeLimits.NONE)
                        && row.policy().key().isEmpty();
        return plain ? Store.FIRST_FORMAT : Store.SECOND_FORMAT;
    }

    static final Column<String, VolumeId> NAMES =
            new Column<>(
                    2,
                    "names",
                    Keys::text,
                    Keys::text,
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)));

    static final Column<UUID, VolumeId> REQUESTS =
            new Column<>(
                    3,
                    "requests",
                    Keys::uuid,
                    Keys::uuid,
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)));

    static final Column<ExtentId, ExtentRow> EXTENTS =
            new Column<>(
                    4,
                    "mirrors",
                    id -> Keys.number(id.value()),
                    bytes -> new ExtentId(Keys.number(bytes)),
                    row -> RowCodec.encode(row).toByteArray(),
                    parser("mirrors", Rows.ExtentRow.parser(), RowCodec::decode));

    static final Column<MirrorId, LocationRow> LOCATIONS =
            new Column<>(
                    5,
                    "locations",
                    id -> Keys.number(id.value()),
                    bytes -> new MirrorId(Keys.number(bytes)),
                    row -> RowCodec.encode(row).toByteArray(),
                    parser("locations", Rows.LocationRow.parser(), RowCodec::decode));

    static final Column<ServerId, ServerRow> SERVERS =
            new Column<>(
                    6,
                    "servers",
                    id -> Keys.text(id.name()),
                    bytes -> new ServerId(Keys.text(bytes)),
                    row -> RowCodec.encode(row).toByteArray(),
                    parser("servers", Rows.ServerRow.parser(), RowCodec::decode),
                    row -> row.nvme().isPresent() ? Store.FOURTH_FORMAT : Store.FIRST_FORMAT);

    static final Column<DeviceId, DeviceRow> DEVICES =
            new Column<>(
                    7,
                    "devices",
                    id -> Keys.uuid(id.value()),
                    bytes -> new DeviceId(Keys.uuid(bytes)),
                    row -> RowCodec.encode(row).toByteArray(),
                    parser("devices", Rows.DeviceRow.parser(), RowCodec::decode),
                    row ->
                            row.deviceClass().isPresent() || row.draining()
                                    ? Store.THIRD_FORMAT
                                    : Store.FIRST_FORMAT);

    static final Column<DeviceId, Usage> USAGE =
            new Column<>(
                    8,
                    "usage",
                    id -> Keys.uuid(id.value()),
                    bytes -> new DeviceId(Keys.uuid(bytes)),
                    row -> RowCodec.encode(row).toByteArray(),
                    parser("usage", Rows.UsageRow.parser(), RowCodec::decode));

    static final Column<Long, NewsRow> NEWS =
            new Column<>(
                    Database.DEFAULT,
                    "news",
                    Keys::number,
                    Keys::number,
                    row -> NewsCodec.encode(row).toByteArray(),
                    parser("news", Rows.NewsRow.parser(), NewsCodec::decode));

    static final Column<SnapshotKey, SnapshotRow> SNAPSHOTS =
            new Column<>(
                    Database.DEFAULT,
                    "snapshots",
                    key -> Keys.pair(key.volume().value(), key.snapshot().value()),
                    bytes ->
                            new SnapshotKey(
                                    new VolumeId(Keys.number(bytes)),
                                    new SnapshotId(Keys.second(bytes))),
                    row -> RowCodec.encode(row).toByteArray(),
                    parser("snapshots", Rows.SnapshotRow.parser(), RowCodec::decode),
                    _ -> Store.SECOND_FORMAT);

    static final Column<SnapshotId, VolumeId> PLANNED =
            new Column<>(
                    Database.DEFAULT,
                    "planned",
                    id -> Keys.number(id.value()),
                    bytes -> new SnapshotId(Keys.number(bytes)),
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)));

    static final Column<Long, EndedSnapshot> ENDED =
            new Column<>(
                    Database.DEFAULT,
                    "ended",
                    Keys::number,
                    Keys::number,
                    row ->
                            Keys.join(
                                    SNAPSHOTS.keyBytes().apply(row.key()),
                                    Keys.number(row.number())),
                    bytes -> new EndedSnapshot(Keys.last(bytes), SNAPSHOTS.key().apply(bytes)));

    static final Column<DeviceMirror, VolumeExtent> PLACED =
            new Column<>(
                    Database.DEFAULT,
                    "placed",
                    key ->
                            Keys.join(
                                    Keys.uuid(key.device().value()),
                                    Keys.number(key.mirror().value())),
                    bytes ->
                            new DeviceMirror(
                                    new DeviceId(Keys.uuid(bytes)), new MirrorId(Keys.last(bytes))),
                    row ->
                            Keys.join(
                                    Keys.pair(row.volume().value(), row.extent().value()),
                                    Keys.number(row.wanted())),
                    bytes ->
                            new VolumeExtent(
                                    new VolumeId(Keys.number(bytes)),
                                    new ExtentId(Keys.second(bytes)),
                                    (int) Keys.last(bytes)));

    /**
     * Names vary in length, so a zero byte follows the name. It sorts before every character of a
     * name.
     */
    static final Column<ServerVolume, Long> HELD =
            new Column<>(
                    Database.DEFAULT,
                    "held",
                    key ->
                            Keys.join(
                                    Keys.text(key.server().name() + '\0'),
                                    Keys.number(key.volume().value())),
                    bytes ->
                            new ServerVolume(
                                    new ServerId(
                                            Keys.text(
                                                    Arrays.copyOf(
                                                            bytes, bytes.length - Long.BYTES - 1))),
                                    new VolumeId(Keys.last(bytes))),
                    Keys::number,
                    Keys::number);

    /** A zero byte follows the host's name, as in {@link #HELD}. */
    static final Column<HostSubsystem, Long> PUBLISHED =
            new Column<>(
                    Database.DEFAULT,
                    "published",
                    key ->
                            Keys.join(
                                    Keys.text(key.host() + '\0'),
                                    Keys.pair(key.volume().value(), key.snapshotNumber())),
                    Column::hostSubsystem,
                    Keys::number,
                    Keys::number,
                    _ -> Store.FOURTH_FORMAT);

    private static HostSubsystem hostSubsystem(byte[] key) {
        int ids = key.length - 2 * Long.BYTES;
        return new HostSubsystem(
                Keys.text(Arrays.copyOf(key, ids - 1)),
                new VolumeId(Keys.number(Arrays.copyOfRange(key, ids, key.length))),
                Optional.of(Keys.last(key)).filter(id -> id != 0).map(SnapshotId::new));
    }

    static final Column<ExtentId, VolumeId> UNSETTLED =
            new Column<>(
                    Database.DEFAULT,
                    "unsettled",
                    id -> Keys.number(id.value()),
                    bytes -> new ExtentId(Keys.number(bytes)),
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)));

    static final Column<SnapshotHeir, VolumeId> HEIRS =
            new Column<>(
                    Database.DEFAULT,
                    "heirs",
                    key ->
                            Keys.join(
                                    SNAPSHOTS.keyBytes().apply(key.origin()),
                                    Keys.number(key.heir().value())),
                    bytes ->
                            new SnapshotHeir(
                                    SNAPSHOTS.key().apply(bytes), new VolumeId(Keys.last(bytes))),
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)));

    static final Column<Long, ScheduleRow> SCHEDULES =
            new Column<>(
                    Database.DEFAULT,
                    "schedules",
                    Keys::number,
                    Keys::number,
                    row -> RowCodec.encode(row).toByteArray(),
                    parser("schedules", Rows.ScheduleRow.parser(), RowCodec::decode),
                    _ -> Store.SECOND_FORMAT);

    static final Column<Long, JobRow> JOBS =
            new Column<>(
                    Database.DEFAULT,
                    "jobs",
                    Keys::number,
                    Keys::number,
                    row -> JobCodec.encode(row).toByteArray(),
                    parser("jobs", Rows.JobRow.parser(), JobCodec::decode),
                    _ -> Store.SECOND_FORMAT);

    static final Column<Long, RunnerRow> RUNNERS =
            new Column<>(
                    Database.DEFAULT,
                    "runners",
                    Keys::number,
                    Keys::number,
                    row -> JobCodec.encode(row).toByteArray(),
                    parser("runners", Rows.RunnerRow.parser(), JobCodec::decode));

    static final Column<VolumeId, BackupRow> BACKUPS =
            new Column<>(
                    Database.DEFAULT,
                    "backups",
                    id -> Keys.number(id.value()),
                    bytes -> new VolumeId(Keys.number(bytes)),
                    row -> JobCodec.encode(row).toByteArray(),
                    parser("backups", Rows.BackupRow.parser(), JobCodec::decode));

    /** The tables with their own column family, in the order of their numbers. */
    static final List<Column<?, ?>> ALL =
            List.of(VOLUMES, NAMES, REQUESTS, EXTENTS, LOCATIONS, SERVERS, DEVICES, USAGE);

    boolean later() {
        return number == Database.DEFAULT;
    }

    /** Returns the prefix of all its keys. */
    byte[] from() {
        return later() ? Keys.text(name + "/") : new byte[0];
    }

    /** Returns the exclusive upper bound of its keys. */
    Optional<byte[]> until() {
        return later() ? Optional.of(Keys.text(name + "0")) : Optional.empty(); // '0' is '/' + 1
    }

    byte[] stored(K value) {
        byte[] bytes = keyBytes.apply(value);
        return later() ? Keys.join(from(), bytes) : bytes;
    }

    K read(byte[] stored) {
        return key.apply(
                later() ? Arrays.copyOfRange(stored, from().length, stored.length) : stored);
    }

    static <P extends MessageLite, T> Function<byte[], T> parser(
            String table, Parser<P> parser, Function<P, T> decode) {
        return bytes -> {
            try {
                return decode.apply(parser.parseFrom(bytes));
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                throw new StorageException(
                        ErrorCode.CORRUPT,
                        "table " + table + " holds a row that cannot be read: " + e.getMessage(),
                        e);
            }
        };
    }
}
