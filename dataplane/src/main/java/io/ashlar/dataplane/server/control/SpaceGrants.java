package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.lease.FlattenRequests;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.SpaceDemand;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the metadata leader which background work on this server needs space, and applies what the
 * leader has granted: the reservations of rewrites and the exemptions of resyncs go to the devices,
 * and the permissions to the flattens. While the leader cannot be reached, its last answer stays in
 * force.
 */
public final class SpaceGrants {

    private final ServerId self;
    private final MetadataClient client;
    private final List<LogStore> devices;
    private final FlattenRequests flattens;
    private final BooleanSupplier called;

    /** Whether the devices have reservations or exemptions, or may have to get some. */
    private volatile boolean reserving = true;

    /** The reservations that the devices got last, for which a rewrite may be waiting. */
    private volatile List<MirrorReservation> latest = List.of();

    /** The size of each reservation that the devices keep. */
    private Map<MirrorId, Long> kept = Map.of();

    /**
     * Creates the task.
     *
     * @param called whether the last heartbeat answer said that this server has work
     */
    public SpaceGrants(
            ServerId self,
            MetadataClient client,
            List<LogStore> devices,
            FlattenRequests flattens,
            BooleanSupplier called) {
        this.self = self;
        this.client = client;
        this.devices = devices;
        this.flattens = flattens;
        this.called = called;
    }

    /** Returns the demand for the next heartbeat. Thread-safe. */
    public SpaceDemand demand() {
        return new SpaceDemand(
                flattens.report(),
                devices.stream()
                        .flatMap(device -> device.refusedCopies().stream())
                        .limit(SpaceDemand.MAX_REFUSED)
                        .toList(),
                devices.stream()
                        .filter(device -> device.isLimitedByOtherFiles(devices))
                        .map(LogStore::device)
                        .toList(),
                latest);
    }

    /** Whether {@link #poll} may learn anything. Thread-safe. */
    public boolean due() {
        return reserving
                || flattens.any()
                || called.getAsBoolean()
                || devices.stream().anyMatch(LogStore::delaysResyncs);
    }

    /** Asks the leader, if that is due. Called by one thread. */
    public void poll() {
        if (!due()) {
            return;
        }
        Answer answer = client.ask(new Query.ShowSpace(self));
        if (answer instanceof Answer.Space space) {
            for (LogStore device : devices) {
                device.reserve(
                        space.reservations().stream()
                                .filter(each -> each.device().equals(device.device()))
                                .toList());
            }
            confirm(space.reservations());
            exempt(Set.copyOf(space.awaited()));
            reserving = !space.reservations().isEmpty() || !space.awaited().isEmpty();
            flattens.grant(space.flattens());
        }
    }

    private void confirm(List<MirrorReservation> reservations) {
        Map<MirrorId, Long> before = kept;
        kept =
                reservations.stream()
                        .collect(
                                Collectors.toMap(
                                        MirrorReservation::mirror, MirrorReservation::totalBytes));
        latest =
                Stream.concat(
                                reservations.stream().filter(each -> !isIn(before, each)),
                                latest.stream().filter(each -> isIn(kept, each)))
                        .limit(SpaceDemand.MAX_RESERVED)
                        .toList();
    }

    private static boolean isIn(Map<MirrorId, Long> sizes, MirrorReservation reservation) {
        return sizes.getOrDefault(reservation.mirror(), -1L) == reservation.totalBytes();
    }

    private void exempt(Set<MirrorId> mirrors) {
        devices.forEach(device -> device.exempt(mirrors::contains));
    }
}
