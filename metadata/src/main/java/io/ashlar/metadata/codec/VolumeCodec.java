package io.ashlar.metadata.codec;

import static io.ashlar.metadata.codec.ExtentCodec.each;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.proto.Rows;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes and decodes the row of a volume. Every list and every failover reads these rows, which
 * {@link RecordMapper} would do ten times more slowly.
 */
final class VolumeCodec {

    private VolumeCodec() {}

    static Rows.VolumeRow encode(VolumeRow row) {
        Rows.VolumeRow.Builder p =
                Rows.VolumeRow.newBuilder()
                        .setId(row.id().value())
                        .setName(row.name())
                        .setSizeBytes(row.sizeBytes())
                        .setExtentBytes(row.extentBytes())
                        .setPolicy(encode(row.policy()))
                        .setLease(encode(row.lease()))
                        .setGrownIn(row.grownIn())
                        .setDeleted(row.deleted())
                        .setFlattening(row.flattening())
                        .setTrimmed(row.trimmed())
                        .addAllFormerNames(row.formerNames());
        row.extents().forEach(extent -> p.addExtents(extent.value()));
        row.labels().forEach((key, value) -> p.addLabelsBuilder().setKey(key).setValue(value));
        row.origin().ifPresent(from -> p.setOrigin(RecordMapper.encode(from, Rows.Origin.class)));
        if (!row.publications().equals(Publications.NONE)) {
            p.getPublicationsBuilder()
                    .setChanges(row.publications().changes())
                    .addAllRows(each(row.publications().rows(), RowCodec::encode));
        }
        if (row.blockBytes() != VolumeRow.DEFAULT_BLOCK_BYTES) {
            p.setBlockBytes(row.blockBytes());
        }
        return p.build();
    }

    static VolumeRow decode(Rows.VolumeRow p) {
        return new VolumeRow(
                new VolumeId(p.getId()),
                p.getName(),
                p.getSizeBytes(),
                p.getExtentBytes(),
                each(p.getExtentsList(), ExtentId::new),
                decode(p.getPolicy()),
                decode(p.getLease()),
                p.getGrownIn(),
                p.hasOrigin()
                        ? Optional.of(RecordMapper.decode(p.getOrigin(), Origin.class))
                        : Optional.empty(),
                p.getDeleted(),
                new Publications(
                        p.getPublications().getChanges(),
                        each(p.getPublications().getRowsList(), RowCodec::decode)),
                p.getFlattening(),
                p.getTrimmed(),
                p.getBlockBytes() == 0 ? VolumeRow.DEFAULT_BLOCK_BYTES : p.getBlockBytes(),
                labels(p.getLabelsList()),
                p.getFormerNamesList());
    }

    static Rows.Policy encode(VolumePolicy policy) {
        Rows.Policy.Builder p =
                Rows.Policy.newBuilder()
                        .setMirrors(policy.mirrors())
                        .setMinInSync(policy.minInSync())
                        .setIops(policy.limits().iops())
                        .setBytesPerSecond(policy.limits().bytesPerSecond())
                        .setBurstMillis(policy.limits().burst().toMillis())
                        .setDeviceClass(policy.deviceClass().map(DeviceClass::name).orElse(""))
                        .setStrictZones(policy.strictZones())
                        .setMinCopies(policy.givenMinCopies())
                        .setMinCopiesDeferred(policy.minCopiesDeferred());
        policy.key().ifPresent(key -> p.setKey(RecordMapper.encode(key, Rows.WrappedKey.class)));
        return p.build();
    }

    static VolumePolicy decode(Rows.Policy p) {
        return new VolumePolicy(
                p.getMirrors(),
                p.getMinInSync(),
                new VolumeLimits(
                        p.getIops(), p.getBytesPerSecond(), Duration.ofMillis(p.getBurstMillis())),
                p.hasKey()
                        ? Optional.of(RecordMapper.decode(p.getKey(), WrappedKey.class))
                        : Optional.empty(),
                Optional.of(p.getDeviceClass())
                        .filter(name -> !name.isEmpty())
                        .map(DeviceClass::new),
                p.getStrictZones(),
                p.getMinCopies(),
                p.getMinCopiesDeferred());
    }

    private static Rows.Lease encode(Lease lease) {
        Rows.Lease.Builder p = Rows.Lease.newBuilder().setEpoch(lease.epoch());
        lease.holder()
                .ifPresent(by ->
                        p.getHolderBuilder().setServer(by.server().name()).setNonce(by.nonce()));
        return p.build();
    }

    private static Lease decode(Rows.Lease p) {
        Rows.Holder by = p.getHolder();
        return new Lease(
                p.getEpoch(),
                p.hasHolder()
                        ? Optional.of(new Holder(new ServerId(by.getServer()), by.getNonce()))
                        : Optional.empty());
    }

    private static Map<String, String> labels(List<Rows.Label> p) {
        Map<String, String> labels = new HashMap<>();
        for (Rows.Label label : p) {
            if (labels.put(label.getKey(), label.getValue()) != null) {
                throw new IllegalArgumentException("a label appears twice");
            }
        }
        return labels;
    }
}
