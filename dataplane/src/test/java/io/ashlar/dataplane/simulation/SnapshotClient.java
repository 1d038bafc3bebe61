package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.coordinator.SnapshotReader;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The simulated port of a snapshot reader: its clock, links and metadata access. */
final class SnapshotClient implements SnapshotReader.Port, Link.Owner {

    private static final long TICK = Nanos.millis(100);

    private final ServerProcess process;
    private final World world;
    private final Volume volume;
    private final SnapshotReader reader;
    private final Map<ServerId, Link> links = new HashMap<>();
    private boolean over;

    SnapshotClient(ServerProcess process, Volume volume, VolumeView view, SnapshotRow snapshot) {
        this.process = process;
        this.world = process.server().world();
        this.volume = volume;
        this.reader =
                new SnapshotReader(
                        view, snapshot, process.server().id(), snapshot.id().value(), this);
        tick();
    }

    SnapshotReader reader() {
        return reader;
    }

    private void tick() {
        if (!over) {
            reader.tick();
            process.after(TICK, this::tick);
        }
    }

    void close() {
        over = true;
        links.values().forEach(Link::letGo);
    }

    @Override
    public ServerProcess process() {
        return process;
    }

    @Override
    public long now() {
        return process.now();
    }

    @Override
    public boolean linked(ServerId to) {
        Server server = world.server(to);
        if (!links.containsKey(to) && world.network().reaches(process, server)) {
            links.put(to, world.network().link(this, server.process().orElseThrow()));
        }
        return links.containsKey(to);
    }

    @Override
    public void send(ServerId to, ToMirror message) {
        Optional.ofNullable(links.get(to)).ifPresent(link -> link.send(message));
    }

    @Override
    public void arrived(FromMirror message) {
        reader.received(message);
    }

    @Override
    public void linkBroke(Link link) {
        links.values().remove(link);
        reader.linked(link.mirrors().server().id(), false);
    }

    @Override
    public void refresh() {
        world.metadata()
                .ask(
                        process,
                        new Query.ReadVolume(volume.id()),
                        answer -> {
                            if (answer instanceof Answer.Volume shown) {
                                reader.view(Optional.of(shown.view()));
                            }
                        });
    }
}
