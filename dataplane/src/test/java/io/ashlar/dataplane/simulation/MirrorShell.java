package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.mirror.Mirror;
import io.ashlar.dataplane.mirror.MirrorPort;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.Optional;
import java.util.function.Consumer;

/** The simulated {@code MirrorPort}: a mirror's clock, links and device. */
final class MirrorShell implements MirrorPort {

    private final ServerProcess process;
    private final MirrorId id;
    private final World world;
    private Optional<Mirror> served = Optional.empty();

    MirrorShell(ServerProcess process, MirrorId id) {
        this.process = process;
        this.id = id;
        this.world = process.server().world();
    }

    void serve(Mirror mirror) {
        served = Optional.of(mirror);
    }

    Mirror mirror() {
        return served.orElseThrow();
    }

    MirrorId id() {
        return id;
    }

    ServerProcess process() {
        return process;
    }

    @Override
    public long now() {
        return process.server().clock().now();
    }

    @Override
    public void say(long link, FromMirror reply) {
        world.trace().add(process.server().id().name(), reply);
        world.network().link(link).ifPresent(to -> world.injector().say(this, to, reply));
    }

    @Override
    public void submit(StoreRequest request, Consumer<StoreAnswer> answer) {
        world.injector().submit(this, request, answer);
    }

    @Override
    public long roomBytes() {
        return process.server().device().roomBytes(id);
    }

    @Override
    public void wakeAt(long nanos) {
        long late = world.rng().skewed(0, Nanos.millis(20));
        process.after(process.server().clock().until(nanos) + late, () -> process.tick(id));
    }
}
