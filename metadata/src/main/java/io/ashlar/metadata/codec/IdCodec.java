package io.ashlar.metadata.codec;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.proto.Rows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Encodes and decodes ids and other small values that rows, events and requests share. */
final class IdCodec {

    private IdCodec() {}

    static Rows.Uuid uuid(UUID value) {
        return Rows.Uuid.newBuilder()
                .setHigh(value.getMostSignificantBits())
                .setLow(value.getLeastSignificantBits())
                .build();
    }

    static UUID uuid(Rows.Uuid p) {
        return new UUID(p.getHigh(), p.getLow());
    }

    static Rows.Uuid device(DeviceId id) {
        return uuid(id.value());
    }

    static DeviceId device(Rows.Uuid p) {
        return new DeviceId(uuid(p));
    }

    static ClusterId cluster(Rows.Uuid p) {
        return new ClusterId(uuid(p));
    }

    static List<Long> mirrors(List<MirrorId> ids) {
        return ids.stream().map(MirrorId::value).toList();
    }

    static List<MirrorId> mirrorIds(List<Long> values) {
        return each(values, MirrorId::new);
    }

    /**
     * Converts a list of a row. Most are empty or short, so a stream would cost more than the
     * conversion.
     */
    static <P, V> List<V> each(List<P> values, Function<P, V> convert) {
        if (values.isEmpty()) {
            return List.of();
        }
        List<V> converted = new ArrayList<>(values.size());
        for (P value : values) {
            converted.add(convert.apply(value));
        }
        return List.copyOf(converted);
    }

    static Rows.Address address(HostPort value) {
        return Rows.Address.newBuilder().setHost(value.host()).setPort(value.port()).build();
    }

    static HostPort address(Rows.Address p) {
        return new HostPort(p.getHost(), p.getPort());
    }

    static Rows.Holder holder(Holder value) {
        return Rows.Holder.newBuilder()
                .setServer(value.server().name())
                .setNonce(value.nonce())
                .build();
    }

    static Holder holder(Rows.Holder p) {
        return new Holder(new ServerId(p.getServer()), p.getNonce());
    }

    static Rows.Lease lease(Lease value) {
        Rows.Lease.Builder p = Rows.Lease.newBuilder().setEpoch(value.epoch());
        value.holder().ifPresent(h -> p.setHolder(holder(h)));
        return p.build();
    }

    static Lease lease(Rows.Lease p) {
        return new Lease(
                p.getEpoch(),
                p.hasHolder() ? Optional.of(holder(p.getHolder())) : Optional.empty());
    }

    static Rows.Policy policy(VolumePolicy value) {
        Rows.Policy.Builder p =
                Rows.Policy.newBuilder()
                        .setMirrors(value.mirrors())
                        .setMinInSync(value.minInSync())
                        .setIops(value.limits().iops())
                        .setBytesPerSecond(value.limits().bytesPerSecond())
                        .setBurstMillis(value.limits().burst().toMillis())
                        .setDeviceClass(deviceClass(value.deviceClass()))
                        .setStrictZones(value.strictZones())
                        .setMinCopies(value.givenMinCopies())
                        .setMinCopiesDeferred(value.minCopiesDeferred());
        value.key()
                .ifPresent(key ->
                        p.setKey(
                                Rows.WrappedKey.newBuilder()
                                        .setId(uuid(key.id()))
                                        .setMaster(key.master().toString())
                                        .setSealed(key.sealed())));
        return p.build();
    }

    static VolumePolicy policy(Rows.Policy p) {
        return new VolumePolicy(
                p.getMirrors(),
                p.getMinInSync(),
                new VolumeLimits(
                        p.getIops(), p.getBytesPerSecond(), Duration.ofMillis(p.getBurstMillis())),
                p.hasKey() ? Optional.of(key(p.getKey())) : Optional.empty(),
                deviceClass(p.getDeviceClass()),
                p.getStrictZones(),
                p.getMinCopies(),
                p.getMinCopiesDeferred());
    }

    static String deviceClass(Optional<DeviceClass> value) {
        return value.map(DeviceClass::name).orElse("");
    }

    static Optional<DeviceClass> deviceClass(String name) {
        return name.isEmpty() ? Optional.empty() : Optional.of(new DeviceClass(name));
    }

    private static WrappedKey key(Rows.WrappedKey p) {
        return new WrappedKey(uuid(p.getId()), MasterId.parse(p.getMaster()), p.getSealed());
    }
}
