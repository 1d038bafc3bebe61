package io.ashlar.dataplane.shard;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.SnapshotReader;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Owns the snapshot readers of one shard, and routes mirror replies to them. Runs on the shard's
 * loop.
 */
final class SnapshotReaders {

    private final Shard shard;
    private final Map<Long, SnapshotReader> readers = new HashMap<>();

    /** The servers that each reader has asked for, by its number. */
    private final Map<Long, Set<ServerId>> sources = new HashMap<>();

    private long nextNumber = 1;

    SnapshotReaders(Shard shard) {
        this.shard = shard;
    }

    SnapshotReader open(VolumeView view, SnapshotRow snapshot) {
        long number = nextNumber++;
        Port port = new Port(view.volume().id(), number);
        sources.put(number, port.asked);
        SnapshotReader reader =
                new SnapshotReader(view, snapshot, shard.local().server(), number, port);
        readers.put(number, reader);
        return reader;
    }

    void close(SnapshotReader reader) {
        readers.values().remove(reader);
        sources.keySet().retainAll(readers.keySet());
    }

    /** Whether an open reader may rely on the link to a server. */
    boolean needsLink(ServerId server) {
        return sources.values().stream().anyMatch(asked -> asked.contains(server));
    }

    /** Routes a reply by its reader number. Such replies have epoch 0. */
    void received(FromMirror message) {
        SnapshotReader to = readers.get(message.conn());
        if (to != null) {
            to.received(message);
        }
    }

    void linked(ServerId server, boolean up) {
        List.copyOf(readers.values()).forEach(reader -> reader.linked(server, up));
    }

    /** Whether a reader has a query that may time out or need a retry. */
    boolean busy() {
        return !readers.values().stream().allMatch(SnapshotReader::idle);
    }

    void tick() {
        List.copyOf(readers.values()).forEach(SnapshotReader::tick);
    }

    private final class Port implements SnapshotReader.Port {

        private final VolumeId volume;
        private final long number;
        private final Set<ServerId> asked = new HashSet<>();
        private boolean refreshing;

        Port(VolumeId volume, long number) {
            this.volume = volume;
            this.number = number;
        }

        @Override
        public long now() {
            return System.nanoTime();
        }

        @Override
        public boolean linked(ServerId server) {
            asked.add(server);
            return server.equals(shard.local().server()) || shard.links().want(server);
        }

        @Override
        public void send(ServerId server, ToMirror message) {
            shard.send(server, message);
        }

        @Override
        public boolean slow(DeviceId device) {
            return shard.liveness().slow(device);
        }

        @Override
        public boolean impaired(ServerId server) {
            return !server.equals(shard.local().server()) && shard.liveness().impaired(server);
        }

        @Override
        public void refresh() {
            if (!refreshing) {
                refreshing = true;
                shard.control().read(volume, now -> shard.execute(() -> refreshed(now)));
            }
        }

        /**
         * Applies a new view. If the metadata group was unavailable, the reader keeps the old one.
         */
        private void refreshed(Optional<Optional<VolumeView>> now) {
            refreshing = false;
            SnapshotReader reader = readers.get(number);
            if (reader != null) {
                now.flatMap(view -> view)
                        .ifPresent(view -> asked.retainAll(view.servers().keySet()));
                now.ifPresent(reader::view);
            }
        }
    }
}
