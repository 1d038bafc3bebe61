package io.ashlar.ops.machine;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.volume.Conditions;
import io.ashlar.ops.volume.VolumeLookup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the volumes that depend on the devices of a server that is down. */
public final class LastCopies {

    private static final int MAX_NAMED = 10;

    private LastCopies() {}

    /**
     * Names up to ten volumes that have a current copy of an extent on a lost device, and none on a
     * usable one or only ones with unreadable blocks. That includes the deleted volumes that are
     * kept, and that have no name.
     */
    public static List<String> find(MetadataClient metadata, ServerId server, Set<DeviceId> kept) {
        Answer.Servers known = metadata.listServers();
        Set<DeviceId> usable = new HashSet<>(kept);
        for (DeviceRow device : known.devices()) {
            if (device.online() && known.isAlive(device.server())) {
                usable.add(device.id());
            }
        }
        Set<VolumeId> volumes = new LinkedHashSet<>();
        metadata.volumePages()
                .withRetained()
                .all(false)
                .volumes()
                .forEach(row -> volumes.add(row.id()));
        new VolumeLookup(metadata).withoutName().forEach(view -> volumes.add(view.volume().id()));
        Map<VolumeId, VolumeCondition> conditions = Conditions.of(metadata, List.copyOf(volumes));
        List<String> names = new ArrayList<>();
        for (VolumeId id : volumes) {
            Optional<VolumeCondition> condition = Optional.ofNullable(conditions.get(id));
            boolean damaged = condition.filter(LastCopies::hasLostBlocks).isPresent();
            boolean served = condition.filter(one -> one.counts().reachable() > 0).isPresent();
            if (names.size() < MAX_NAMED && (damaged || !served)) {
                metadata.findView(new Query.ReadVolume(id))
                        .filter(view -> depends(view, server, usable, damaged))
                        .ifPresent(view -> names.add(VolumeReference.of(view)));
            }
        }
        return names;
    }

    private static boolean hasLostBlocks(VolumeCondition condition) {
        return condition.fault(VolumeFault.Kind.UNREADABLE_BLOCK).isPresent()
                || condition.fault(VolumeFault.Kind.SNAPSHOT_DAMAGED).isPresent();
    }

    private static boolean depends(
            VolumeView view, ServerId server, Set<DeviceId> usable, boolean damaged) {
        return view.extents().stream()
                .map(extent -> extent.current().stream().map(view::location).toList())
                .anyMatch(copies ->
                        copies.stream()
                                        .anyMatch(at ->
                                                at.server().equals(server)
                                                        && !usable.contains(at.device()))
                                && (damaged
                                        || copies.stream()
                                                .noneMatch(at -> usable.contains(at.device()))));
    }
}
