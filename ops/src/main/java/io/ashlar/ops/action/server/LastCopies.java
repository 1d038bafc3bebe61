package io.ashlar.ops.action.server;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.MetadataRequests;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Finds the volumes that depend on the devices of a server that is down. */
public final class LastCopies {

    private static final int MAX_NAMED = 10;

    private LastCopies() {}

    /**
     * Names up to ten volumes that have a current copy of an extent on a lost device, and none on a
     * usable one.
     */
    public static List<String> find(
            MetadataRequests metadata, ServerId server, Set<DeviceId> kept) {
        Answer.Servers known = metadata.ask(new Query.ListServers(), Answer.Servers.class);
        Set<DeviceId> usable = new HashSet<>(kept);
        for (DeviceRow device : known.devices()) {
            if (device.state() == DeviceState.ONLINE && isAlive(known, device.server())) {
                usable.add(device.id());
            }
        }
        List<String> names = new ArrayList<>();
        new VolumePages(query -> metadata.ask(query, Answer.Volumes.class))
                .withRetained()
                .each(
                        true,
                        VolumeSelection.ALL,
                        page -> {
                            for (int i = 0;
                                    i < page.volumes().size() && names.size() < MAX_NAMED;
                                    i++) {
                                VolumeRow volume = page.volumes().get(i);
                                if (page.healthOf(i)
                                                .filter(health -> health.reachable() > 0)
                                                .isEmpty()
                                        && depends(
                                                metadata.ask(
                                                                new Query.ShowVolume(
                                                                        volume.name(), true),
                                                                Answer.Volume.class)
                                                        .view(),
                                                server,
                                                usable)) {
                                    names.add(volume.name());
                                }
                            }
                            return names.size() < MAX_NAMED;
                        });
        return names;
    }

    /** Whether the server is registered and has its session. */
    public static boolean isAlive(Answer.Servers known, ServerId server) {
        return known.servers().stream()
                .anyMatch(row -> row.id().equals(server) && row.state() == ServerState.ALIVE);
    }

    private static boolean depends(VolumeView view, ServerId server, Set<DeviceId> usable) {
        return view.extents().stream()
                .map(extent ->
                        extent.current().stream()
                                .map(mirror -> Objects.requireNonNull(view.locations().get(mirror)))
                                .toList())
                .anyMatch(copies ->
                        copies.stream().anyMatch(at -> at.server().equals(server))
                                && copies.stream().noneMatch(at -> usable.contains(at.device())));
    }
}
