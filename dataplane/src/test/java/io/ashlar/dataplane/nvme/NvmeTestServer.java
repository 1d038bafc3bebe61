package io.ashlar.dataplane.nvme;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.front.ClientResources;
import io.ashlar.dataplane.front.InFlightLimits;
import io.ashlar.dataplane.front.MemoryDisk;
import io.ashlar.dataplane.front.MemoryVolume;
import io.ashlar.dataplane.front.VolumeLoads;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.nbd.NbdLimits;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.VolumeActivity;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A target over volumes in memory, on a free port of the loopback interface. */
public final class NvmeTestServer implements SubsystemDirectory, AutoCloseable {

    static final int SLOT = 2;

    /** A volume that is published to {@link HostPdus#HOST}. */
    public record Volume(
            PublicationNqn nqn,
            MemoryDisk disk,
            MemoryVolume.Steering steering,
            EventLoop loop,
            List<MemoryVolume> attached) {}

    private static final ClusterId CLUSTER =
            ClusterId.parse("00000000-0000-4000-8000-000000000001");
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration SOON = Duration.ofMillis(1);

    /** No timer ends a controller, and polls are frequent. */
    static final NvmeLimits PATIENT =
            new NvmeLimits(256, 256, NEVER, NEVER, NEVER, SOON, SOON.multipliedBy(20));

    public final List<String> deniedHosts = new CopyOnWriteArrayList<>();
    final Metrics metrics = new Metrics();
    final TargetContext context;

    /** The error with which every attach fails. */
    volatile Optional<ErrorCode> failure = Optional.empty();

    /** The process that discovery lists; empty for a server that is down. */
    volatile OptionalLong process = OptionalLong.of(1);

    private volatile boolean requiresAuthentication;
    private final EventLoopGroup loops = Transport.best().loops(2);
    private final List<Volume> volumes = new CopyOnWriteArrayList<>();
    private final NvmeServer server;

    /** Starts a target that asks for the given secrets. */
    public NvmeTestServer(HostSecrets secrets) {
        this(secrets, PATIENT, NbdLimits.standard().inFlight());
    }

    /** Starts a target that does not wait for a host to fetch a failure message. */
    public static NvmeTestServer withoutChallengeTime(HostSecrets secrets) {
        NvmeLimits limits = new NvmeLimits(8, 8, NEVER, SOON, NEVER, SOON, NEVER);
        return new NvmeTestServer(secrets, limits, NbdLimits.standard().inFlight());
    }

    NvmeTestServer(HostSecrets secrets, NvmeLimits limits, InFlightLimits inFlight) {
        ClientResources resources =
                new ClientResources(inFlight, VolumeLoads.standard(new VolumeActivity()), metrics);
        context = TargetContext.of(this, secrets, resources, limits, metrics);
        server = new NvmeServer(loops, context);
        server.start(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    }

    @Override
    public void denied(String hostNqn, InetAddress source, String subsystemNqn) {
        deniedHosts.add(hostNqn);
    }

    public InetSocketAddress address() {
        return server.addresses().getFirst();
    }

    public List<ConnectedHost> connections() {
        return server.connections();
    }

    public Volume add(long sizeBytes) {
        Volume volume =
                new Volume(
                        PublicationNqn.of(
                                new SubsystemNqn(
                                        CLUSTER,
                                        new VolumeId(volumes.size() + 1L),
                                        Optional.empty())),
                        new MemoryDisk(sizeBytes),
                        new MemoryVolume.Steering(),
                        loops.next(),
                        new CopyOnWriteArrayList<>());
        volumes.add(volume);
        return volume;
    }

    /** Makes all publications require authentication, and waits until their attachments end. */
    public void requireAuthentication() {
        requiresAuthentication = true;
        volumes.forEach(volume -> volume.attached().forEach(MemoryVolume::lose));
        volumes.forEach(volume -> volume.loop().submit(() -> {}).syncUninterruptibly());
    }

    long counter(String name) {
        return metrics.registry().counter(name).getCount();
    }

    @Override
    public void discover(String hostNqn, Reply<List<Port>> reply) {
        reply.done(
                volumes.stream()
                        .filter(_ -> hostNqn.equals(HostPdus.HOST))
                        .map(volume -> new Port(volume.nqn(), address(), SLOT, true, process))
                        .toList());
    }

    @Override
    public void attach(PublicationNqn subsystem, String hostNqn, Reply<Namespace> reply) {
        Optional<Volume> found =
                volumes.stream().filter(one -> one.nqn().equals(subsystem)).findFirst();
        Optional<ErrorCode> wanted = failure;
        if (wanted.isPresent()) {
            reply.failed(wanted.get(), "as the test wants it");
        } else if (found.isEmpty()) {
            reply.failed(ErrorCode.NOT_FOUND, "there is no such volume");
        } else if (!hostNqn.equals(HostPdus.HOST)) {
            reply.failed(ErrorCode.FENCED, "it is not published to this host");
        } else {
            Volume volume = found.get();
            MemoryVolume attached =
                    new MemoryVolume(
                            "v" + subsystem.base().volume().value(),
                            volume.disk(),
                            volume.steering(),
                            volume.loop());
            volume.attached().add(attached);
            reply.done(
                    new Namespace(
                            attached,
                            subsystem.namespaceUuid(),
                            512,
                            SLOT,
                            requiresAuthentication));
        }
    }

    @Override
    public void close() {
        server.close();
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
