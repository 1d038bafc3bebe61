package io.ashlar.ops.cli;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Does the work of the coordinators of a {@link FakeSite}, through the commands that they send. */
public final class FakeCoordinator {

    private final Catalog catalog;
    private final Map<ServerId, FakeServer> servers;

    /** The number of the last write that each mirror has. */
    private final Map<MirrorId, Long> heads = new HashMap<>();

    /** Whether takeovers, resyncs and flattens are held back. */
    public boolean paused;

    FakeCoordinator(Catalog catalog, Map<ServerId, FakeServer> servers) {
        this.catalog = catalog;
        this.servers = servers;
    }

    /**
     * Takes over each volume that has work and can be served, and returns whether there was one.
     */
    boolean work() {
        List<VolumeRow> due =
                catalog.tables().volumes().rows().stream()
                        .filter(volume -> !paused && canServe(volume) && hasWork(volume))
                        .toList();
        due.forEach(volume -> serve(volume, 0));
        return !due.isEmpty();
    }

    /** Writes to each extent, so that the mirrors which are away become stale. */
    void write(VolumeRow volume) {
        serve(volume, 1);
    }

    private boolean canServe(VolumeRow volume) {
        return extents(volume).stream().noneMatch(extent -> kept(extent).isEmpty());
    }

    private boolean hasWork(VolumeRow volume) {
        return !pending(volume).isEmpty()
                || canFlatten(volume)
                || extents(volume).stream()
                        .anyMatch(extent ->
                                extent.overridden()
                                        || !behind(extent).isEmpty()
                                        || !replaced(volume, extent).isEmpty()
                                        || extent.inSync().stream()
                                                .filter(this::reachable)
                                                .anyMatch(mirror ->
                                                        isSuspect(mirror)
                                                                || extent.rolledBack()
                                                                        .contains(mirror)));
    }

    private void serve(VolumeRow volume, int writes) {
        Holder holder = server(kept(extents(volume).getFirst()).getFirst()).process();
        long epoch =
                catalog.submit(
                                new Command.AcquireLease(volume.id(), holder, true),
                                Answer.LeaseGranted.class)
                        .epoch();
        List<ExtentCut> cuts = new ArrayList<>();
        for (ExtentId id : volume.extents()) {
            List<MirrorId> kept = kept(extent(id));
            long head = heads.getOrDefault(kept.getFirst(), 0L);
            change(
                    new Command.Activate(
                            id,
                            epoch,
                            extent(id).setVersion(),
                            kept,
                            head + 1,
                            isSuspect(kept.getFirst())));
            behind(extent(id))
                    .forEach(mirror ->
                            change(
                                    new Command.AddMember(
                                            id, epoch, extent(id).setVersion(), mirror)));
            replaced(volume, extent(id))
                    .forEach(mirror ->
                            change(
                                    new Command.RemoveMember(
                                            id, epoch, extent(id).setVersion(), mirror)));
            for (MirrorId mirror : extent(id).inSync()) {
                heads.put(mirror, head + writes + 1);
                server(mirror).suspects.remove(mirror);
            }
            cuts.add(new ExtentCut(id, epoch, head + writes + 1));
        }
        pending(volume)
                .forEach(row ->
                        catalog.submit(
                                new Command.SnapshotTaken(volume.id(), row.id(), epoch, cuts)));
        if (canFlatten(volume)) {
            catalog.submit(new Command.OriginCopied(volume.id(), epoch));
        }
        catalog.submit(new Command.ReleaseLease(volume.id(), holder, epoch));
    }

    private void change(Command.MemberChange change) {
        catalog.submit(new Command.ChangeMembers(List.of(change)));
    }

    /** The members with which a takeover continues; none if it has to wait. */
    private List<MirrorId> kept(ExtentRow extent) {
        List<MirrorId> answering = extent.current().stream().filter(this::reachable).toList();
        List<MirrorId> trusted = answering.stream().filter(mirror -> !isSuspect(mirror)).toList();
        return trusted.isEmpty() && answering.equals(extent.inSync())
                ? answering.subList(0, 1)
                : trusted;
    }

    private List<MirrorId> behind(ExtentRow extent) {
        return extent.mirrors().stream()
                .filter(mirror ->
                        !extent.inSync().contains(mirror) && !extent.retiring().contains(mirror))
                .filter(this::reachable)
                .toList();
    }

    private static List<MirrorId> replaced(VolumeRow volume, ExtentRow extent) {
        return extent.staying() < volume.policy().mirrors()
                ? List.of()
                : extent.retiring().stream().filter(extent.inSync()::contains).toList();
    }

    private boolean canFlatten(VolumeRow volume) {
        return FlattenRule.mustCopy(catalog.tables(), volume)
                && extents(volume).stream()
                        .allMatch(extent -> extent.mirrors().stream().allMatch(this::reachable))
                && volume.origin()
                        .flatMap(origin -> catalog.tables().volumes().get(origin.volume()))
                        .filter(this::canServe)
                        .isPresent();
    }

    private List<SnapshotRow> pending(VolumeRow volume) {
        return Views.snapshots(catalog.tables(), volume.id()).stream()
                .filter(row -> !row.taken() && !row.deleted())
                .toList();
    }

    private boolean isSuspect(MirrorId mirror) {
        return server(mirror).suspects.contains(mirror);
    }

    private boolean reachable(MirrorId mirror) {
        FakeServer server = server(mirror);
        DeviceRow device = Views.device(catalog.tables(), mirror);
        return server.up
                && !server.firewalled
                && device.state() == DeviceState.ONLINE
                && server.disks.stream()
                        .noneMatch(disk -> disk.hung && disk.id.equals(device.id()));
    }

    private FakeServer server(MirrorId mirror) {
        return Objects.requireNonNull(
                servers.get(catalog.tables().locations().get(mirror).orElseThrow().server()));
    }

    private List<ExtentRow> extents(VolumeRow volume) {
        return volume.extents().stream().map(this::extent).toList();
    }

    private ExtentRow extent(ExtentId id) {
        return catalog.tables().extents().get(id).orElseThrow();
    }
}
