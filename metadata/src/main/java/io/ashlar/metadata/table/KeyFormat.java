package io.ashlar.metadata.table;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.ReceiptNumber;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SnapshotClone;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.VolumeSchedule;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A type of key: its stored layout, and the order in which the stored bytes sort.
 *
 * @param <K> the key type
 */
public record KeyFormat<K>(Comparator<K> order, Layout<K> layout) {

    // Compares unsigned, as the stored bytes do. UUID's own order is signed.
    private static final Comparator<UUID> UNSIGNED =
            (a, b) -> {
                int high =
                        Long.compareUnsigned(
                                a.getMostSignificantBits(), b.getMostSignificantBits());
                return high != 0
                        ? high
                        : Long.compareUnsigned(
                                a.getLeastSignificantBits(), b.getLeastSignificantBits());
            };

    static final KeyFormat<Only> ONLY = natural((_, _) -> {}, _ -> Only.ROW);

    static final KeyFormat<Long> NUMBER = natural(Layout.Writer::number, Layout.Reader::number);
    static final KeyFormat<String> TEXT = natural(Layout.Writer::text, Layout.Reader::text);
    static final KeyFormat<UUID> RANDOM_ID =
            ordered(UNSIGNED, Layout.Writer::uuid, Layout.Reader::uuid);

    static final KeyFormat<VolumeId> VOLUME =
            natural((out, id) -> out.number(id.value()), in -> new VolumeId(in.number()));
    static final KeyFormat<ExtentId> EXTENT =
            natural((out, id) -> out.number(id.value()), in -> new ExtentId(in.number()));
    static final KeyFormat<MirrorId> MIRROR =
            natural((out, id) -> out.number(id.value()), in -> new MirrorId(in.number()));
    static final KeyFormat<SnapshotId> SNAPSHOT =
            natural((out, id) -> out.number(id.value()), in -> new SnapshotId(in.number()));

    static final KeyFormat<ServerId> SERVER =
            natural((out, id) -> out.text(id.name()), in -> new ServerId(in.text()));
    static final KeyFormat<DeviceId> DEVICE =
            ordered(
                    Comparator.comparing(DeviceId::value, UNSIGNED),
                    (out, id) -> out.uuid(id.value()),
                    in -> new DeviceId(in.uuid()));

    static final KeyFormat<DeviceMirror> DEVICE_MIRROR =
            ordered(
                    Comparator.comparing(DeviceMirror::device, DEVICE.order())
                            .thenComparing(DeviceMirror::mirror),
                    (out, key) -> out.uuid(key.device().value()).number(key.mirror().value()),
                    in -> new DeviceMirror(new DeviceId(in.uuid()), new MirrorId(in.number())));

    static final KeyFormat<ServerVolume> SERVER_VOLUME =
            ordered(
                    Comparator.comparing(ServerVolume::server).thenComparing(ServerVolume::volume),
                    (out, key) ->
                            out.terminatedText(key.server().name()).number(key.volume().value()),
                    in ->
                            new ServerVolume(
                                    new ServerId(in.terminatedText()), new VolumeId(in.number())));

    static final KeyFormat<SnapshotKey> VOLUME_SNAPSHOT =
            natural(KeyFormat::writeSnapshot, KeyFormat::readSnapshot);

    static final KeyFormat<SnapshotClone> SNAPSHOT_CLONE =
            ordered(
                    Comparator.comparing(SnapshotClone::parent)
                            .thenComparing(SnapshotClone::volume),
                    (out, key) -> writeSnapshot(out, key.parent()).number(key.volume().value()),
                    in -> new SnapshotClone(readSnapshot(in), new VolumeId(in.number())));

    static final KeyFormat<HostSubsystem> HOST_SUBSYSTEM =
            natural(
                    (out, key) ->
                            out.terminatedText(key.host())
                                    .number(key.volume().value())
                                    .number(key.snapshotNumber()),
                    in ->
                            new HostSubsystem(
                                    in.terminatedText(),
                                    new VolumeId(in.number()),
                                    Optional.of(in.number())
                                            .filter(id -> id != 0)
                                            .map(SnapshotId::new)));

    static final KeyFormat<VolumeSchedule> VOLUME_SCHEDULE =
            ordered(
                    Comparator.comparing(VolumeSchedule::volume)
                            .thenComparingLong(VolumeSchedule::schedule),
                    (out, key) -> out.number(key.volume().value()).number(key.schedule()),
                    in -> new VolumeSchedule(new VolumeId(in.number()), in.number()));

    static final KeyFormat<TokenKey> TOKEN_KEY =
            ordered(
                    Comparator.comparingLong(TokenKey::token).thenComparing(TokenKey::id, UNSIGNED),
                    (out, key) -> out.number(key.token()).uuid(key.id()),
                    in -> new TokenKey(in.number(), in.uuid()));

    static final KeyFormat<ReceiptNumber> RECEIPT_NUMBER =
            ordered(
                    Comparator.comparingLong(ReceiptNumber::token)
                            .thenComparingLong(ReceiptNumber::number),
                    (out, key) -> out.number(key.token()).number(key.number()),
                    in -> new ReceiptNumber(in.number(), in.number()));

    private static <K extends Comparable<K>> KeyFormat<K> natural(
            BiConsumer<Layout.Writer, K> write, Function<Layout.Reader, K> read) {
        return ordered(Comparator.<K>naturalOrder(), write, read);
    }

    private static <K> KeyFormat<K> ordered(
            Comparator<K> order,
            BiConsumer<Layout.Writer, K> write,
            Function<Layout.Reader, K> read) {
        return new KeyFormat<>(order, new Layout<>(write, read));
    }

    static Layout.Writer writeSnapshot(Layout.Writer out, SnapshotKey key) {
        return out.number(key.volume().value()).number(key.snapshot().value());
    }

    static SnapshotKey readSnapshot(Layout.Reader in) {
        return new SnapshotKey(new VolumeId(in.number()), new SnapshotId(in.number()));
    }
}
