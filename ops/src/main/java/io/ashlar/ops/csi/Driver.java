package io.ashlar.ops.csi;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.rpc.Rpc;
import io.ashlar.ops.csi.message.IdentityCalls.Nothing;
import java.nio.file.Path;
import java.util.Optional;

/** A driver that answers at a socket. */
public final class Driver implements AutoCloseable {

    /** What a driver is to be. */
    public enum Mode {
        /** Makes and deletes volumes: one for all nodes. */
        CONTROLLER,
        /** Attaches and mounts them: one on each. */
        NODE,
        /** Both. */
        ALL
    }

    /** How volumes become devices of a node. */
    public enum Way {
        /** The kernel's NBD driver. */
        KERNEL,
        /** qemu's storage daemon and a loop device, where that driver is not. */
        FUSE
    }

    /**
     * How a node attaches volumes.
     *
     * @param name of the node, unique in the cluster
     * @param zone where it is, if not where the server of that name is
     * @param way how volumes become devices
     * @param mostVolumes at a time; 0 if nobody counts
     * @param notes where to remember what is attached
     */
    public record NodeOptions(
            String name, Optional<String> zone, Way way, long mostVolumes, Path notes) {}

    private final Rpc.Server server;
    private final Optional<Disks> disks;

    private Driver(Rpc.Server server, Optional<Disks> disks) {
        this.server = server;
        this.disks = disks;
    }

    /** As which volumes are published to a node. */
    public static String nodeId(String name) {
        return Publishing.NODE + name;
    }

    /**
     * Answers until it is closed.
     *
     * @param keys for the encrypted volumes that it makes
     * @param topology whether Kubernetes is told of zones
     */
    public static Driver start(
            Rpc rpc,
            Path socket,
            Cluster cluster,
            MasterKeys keys,
            Mode mode,
            boolean topology,
            NodeOptions options) {
        Zones zones = new Zones(cluster, topology);
        Methods methods = new Methods();
        new Identity(cluster, mode != Mode.NODE, zones).addTo(methods);
        if (mode != Mode.NODE) {
            OneAtATime turns = new OneAtATime();
            new Volumes(cluster, zones, keys, turns).addTo(methods);
            new Publishing(cluster, turns).addTo(methods);
            new Snapshots(cluster, turns).addTo(methods);
            new Listing(cluster).addTo(methods);
            methods.add(
                    "Controller/ControllerGetCapabilities",
                    Nothing.class,
                    _ -> Abilities.ofController());
        }
        Optional<Disks> disks = Optional.empty();
        if (mode != Mode.CONTROLLER) {
            disks =
                    Optional.of(
                            switch (options.way()) {
                                case KERNEL -> new KernelDisks(cluster::servers);
                                case FUSE ->
                                        new FuseDisks(
                                                options.notes(),
                                                volume -> cluster.servers(volume).getFirst());
                            });
            Node.Place place =
                    new Node.Place(
                            nodeId(options.name()),
                            options.mostVolumes(),
                            () -> zones.ofNode(options.name(), options.zone()));
            new Node(place, cluster, disks.get()).addTo(methods);
        }
        return new Driver(rpc.serve(socket, methods), disks);
    }

    /** What is attached stays. */
    @Override
    public void close() {
        server.close();
        disks.ifPresent(Disks::close);
    }
}
