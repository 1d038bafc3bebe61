package io.ashlar.ops.backup.store;

import io.ashlar.common.id.ClusterId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.attach.BulkClient;
import java.io.Reader;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A snapshot that is read from a cluster's servers. */
record ClusterSnapshot(ClusterId cluster, SnapshotSource source) implements BackupSource {
    @Override
    public String volume() {
        return source.volume().volume().name();
    }

    @Override
    public boolean encrypted() {
        return source.volume().volume().policy().key().isPresent();
    }

    @Override
    public int blockBytes() {
        return source.volume().volume().blockBytes();
    }

    @Override
    public Map<String, String> labels() {
        Map<String, String> labels = source.volume().volume().labels();
        String missing = details().missingData();
        return missing.isEmpty() ? labels : MissingData.labels(labels, missing);
    }

    @Override
    public BackupDetails details() {
        return source.details();
    }

    @Override
    public Optional<SavedVolume> settings() {
        return Optional.of(SavedVolume.of(source.volume().volume(), source.details()));
    }

    @Override
    public SnapshotRow snapshot() {
        return source.snapshot();
    }

    @Override
    public void data(long from, long end, Consumer<SnapshotSource.Changed> use) {
        source.data(from, end, use);
    }

    @Override
    public void changes(
            SnapshotMark since, long earlierBytes, Consumer<SnapshotSource.Changed> use) {
        source.unmergedChanges(since, earlierBytes, 0, use);
    }

    @Override
    public Reader open() {
        BulkClient client = source.open();
        return new Reader() {
            @Override
            public byte[] read(long offset, int length) {
                return client.read(offset, length);
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }
}
