package io.ashlar.ops.machine;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.volume.BlockedCopies;
import io.ashlar.ops.volume.VolumeLookup;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.stream.Collectors;

/**
 * Moves a volume's mirrors to other devices, drains and classifies devices, and waits for the
 * moves.
 */
public record MirrorMoves(MetadataClient metadata) {

    /** The moves that one call has started: each mirror goes to one of the targets. */
    public record Started(List<LocationRow> sources, List<DeviceId> targets) {}

    /**
     * Starts to move a volume's mirrors, all of them or none.
     *
     * @param from the source, as {@code SERVER} or {@code SERVER:DEVICE}
     * @param to the target, in the same form
     * @param extent the index of the only extent to move; empty for all
     */
    public Started move(String volume, String from, String to, Optional<Integer> extent) {
        VolumeView view = new VolumeLookup(metadata).get(volume);
        if (extent.isPresent() && (extent.get() < 0 || extent.get() >= view.extents().size())) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' has extents 0 to %d, not %d"
                            .formatted(volume, view.extents().size() - 1, extent.get()));
        }
        Answer.Servers servers = metadata.listServers();
        List<DeviceId> sources = devices(servers, from);
        List<MirrorId> mirrors =
                view.extents().stream()
                        .filter(row -> extent.isEmpty() || extent.get() == row.index())
                        // A move's new mirror is not a source, so that the command can be repeated.
                        .flatMap(row ->
                                row.mirrors().stream()
                                        .filter(mirror ->
                                                sources.contains(view.location(mirror).device()))
                                        .limit(1))
                        .toList();
        if (mirrors.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "%svolume '%s' has no mirror on %s: see 'ashlar volume show %s'"
                            .formatted(
                                    extent.map(index -> "extent " + index + " of ").orElse(""),
                                    volume,
                                    from,
                                    VolumeReference.of(view)));
        }
        List<DeviceId> targets = devices(servers, to);
        metadata.submit(
                new Command.MoveMirrors(mirrors, targets, MirrorMove.Reason.OPERATOR),
                Answer.Done.class);
        return new Started(mirrors.stream().map(view::location).toList(), targets);
    }

    /** Waits until these mirrors have moved. Throws if a move was cancelled or cannot finish. */
    public void awaitMoved(String volume, Started started, Wait wait) {
        Set<MirrorId> awaited =
                started.sources().stream().map(LocationRow::mirror).collect(Collectors.toSet());
        VolumeView view = read(volume);
        while (view.extents().stream()
                .flatMap(row -> row.move().stream())
                .anyMatch(move -> awaited.contains(move.from()))) {
            BlockedCopies.read(metadata).checkResyncs(at -> awaited.contains(at.mirror()));
            wait.pause("the move of volume '" + volume + "'");
            view = read(volume);
        }
        long cancelled = cancelled(view, started);
        if (cancelled > 0) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "%d of %d moves were cancelled, because their target failed, filled up or was drained: see 'ashlar events'"
                            .formatted(cancelled, awaited.size()));
        }
    }

    /**
     * Waits until a volume has exactly the mirrors that its policy requires, all in sync. Throws if
     * a copy cannot finish.
     */
    public VolumeView awaitPolicy(String volume, Wait wait) {
        while (true) {
            VolumeView view = read(volume);
            Answer.Servers servers = serversWithProblems();
            if (view.extents().stream().allMatch(extent -> followsPolicy(view, extent, servers))) {
                return view;
            }
            new BlockedCopies(metadata, servers).checkVolume(view);
            wait.pause("the placement of volume '" + volume + "'");
        }
    }

    private static boolean followsPolicy(
            VolumeView view, ExtentRow extent, Answer.Servers servers) {
        VolumePolicy policy = view.volume().policy();
        List<DeviceId> inSync =
                extent.current().stream().map(mirror -> view.location(mirror).device()).toList();
        long suitable =
                servers.devices().stream()
                        .filter(device -> inSync.contains(device.id()))
                        .filter(policy::allowsClassOf)
                        .map(device -> Objects.requireNonNull(view.servers().get(device.server())))
                        .map(policy::domainOf)
                        .distinct()
                        .count();
        return suitable == policy.mirrors() && extent.mirrors().size() == policy.mirrors();
    }

    private VolumeView read(String volume) {
        return Answers.retryWhileUnavailable(() -> new VolumeLookup(metadata).get(volume));
    }

    /**
     * Counts the ended moves that did not arrive. A source is also gone if it failed, and was
     * rebuilt elsewhere.
     */
    private static long cancelled(VolumeView view, Started started) {
        Set<ExtentId> arrived =
                view.extents().stream()
                        .flatMap(row -> row.inSync().stream())
                        .map(view::location)
                        .filter(at -> started.targets().contains(at.device()))
                        .map(LocationRow::extent)
                        .collect(Collectors.toSet());
        return started.sources().stream()
                .filter(source ->
                        view.locations().containsKey(source.mirror())
                                || !arrived.contains(source.extent()))
                .count();
    }

    /** Changes the class of a device. Mirrors that need its previous class then move elsewhere. */
    public void setClass(ServerId server, String device, DeviceClass wanted) {
        metadata.submit(
                new Command.SetDeviceClass(
                        server, device(server.name(), device), wanted, DeviceClass.Source.OPERATOR),
                Answer.Done.class);
    }

    /** A directory means the online device, if a failed one has the same path. */
    private DeviceId device(String server, String device) {
        return DeviceNames.resolve(metadata.listServers(), server, Optional.of(device))
                .getFirst()
                .id();
    }

    /** Starts or stops draining a device, which is named by its directory or id. */
    public DeviceId drain(String server, String device, boolean draining) {
        DeviceId id = device(server, device);
        metadata.submit(
                new Command.DrainDevice(new ServerId(server), id, draining), Answer.Done.class);
        return id;
    }

    /**
     * Waits until a draining device has no mirrors. Throws if the drain is undone or cannot
     * complete.
     */
    public void awaitDrained(DeviceId device, Wait wait, DoubleConsumer progress) {
        long most = 0;
        while (true) {
            Answer.Servers servers = Answers.retryWhileUnavailable(metadata::listServers);
            long left = servers.mirrorsOn(one -> one.id().equals(device));
            if (left == 0) {
                return;
            }
            most = Math.max(most, left);
            progress.accept(1 - (double) left / most);
            DeviceRow row =
                    servers.devices().stream()
                            .filter(one -> one.id().equals(device))
                            .findAny()
                            .orElseThrow();
            String name = row.server() + ":" + row.path();
            if (!row.draining()) {
                throw new StorageException(
                        ErrorCode.CONFLICT, "device " + name + " is no longer being drained");
            }
            Answer.Balance balance =
                    Answers.retryWhileUnavailable(
                            () -> metadata.ask(new Query.ShowBalance(false), Answer.Balance.class));
            // During a pause a target may only be down for a moment, and running moves make the
            // estimate of free space too low.
            if (balance.pause().isEmpty() && balance.running().isEmpty()) {
                for (Problem problem : balance.problems()) {
                    if (problem.subject().equals(name)) {
                        throw new StorageException(ErrorCode.UNPLACEABLE, problem.message());
                    }
                }
            }
            BlockedCopies.read(metadata).checkResyncs(mirror -> mirror.device().equals(device));
            wait.pause("the drain of device " + name);
        }
    }

    /** Like {@link #awaitDrained(DeviceId, Wait, DoubleConsumer)}, for all devices of a server. */
    public void awaitDrained(ServerId server, Wait wait, DoubleConsumer progress) {
        long most = 0;
        while (true) {
            Answer.Servers servers = serversWithProblems();
            long left = servers.mirrorsOn(device -> device.server().equals(server));
            if (left == 0) {
                return;
            }
            most = Math.max(most, left);
            progress.accept(1 - (double) left / most);
            if (servers.server(server).filter(ServerRow::draining).isEmpty()) {
                throw new StorageException(
                        ErrorCode.CONFLICT, "server '" + server + "' is no longer being drained");
            }
            for (Problem problem : servers.problems()) {
                if (problem.is(ProblemKind.STUCK) && problem.subject().equals(server.name())) {
                    throw new StorageException(ErrorCode.UNPLACEABLE, problem.message());
                }
            }
            new BlockedCopies(metadata, servers)
                    .checkResyncs(mirror -> mirror.server().equals(server));
            wait.pause("the drain of server '" + server + "'");
        }
    }

    private Answer.Servers serversWithProblems() {
        return Answers.retryWhileUnavailable(metadata::serverDetails);
    }

    /** Returns the devices that {@code SERVER} or {@code SERVER:DEVICE} names. */
    private static List<DeviceId> devices(Answer.Servers servers, String name) {
        String[] parts = name.split(":", 2);
        Optional<String> device = parts.length == 1 ? Optional.empty() : Optional.of(parts[1]);
        return DeviceNames.resolve(servers, parts[0], device).stream().map(DeviceRow::id).toList();
    }
}
