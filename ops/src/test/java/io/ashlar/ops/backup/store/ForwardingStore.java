package io.ashlar.ops.backup.store;

import io.ashlar.common.objects.ObjectStore;
import java.util.List;

/** Does what another store does, but for what a test has it do. */
class ForwardingStore implements ObjectStore {

    private final ObjectStore other;

    ForwardingStore(ObjectStore other) {
        this.other = other;
    }

    @Override
    public byte[] read(String name) {
        return other.read(name);
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        return other.read(name, offset, length);
    }

    @Override
    public void write(String name, byte[] bytes) {
        other.write(name, bytes);
    }

    @Override
    public List<Entry> list(String prefix) {
        return other.list(prefix);
    }

    @Override
    public void delete(String name) {
        other.delete(name);
    }

    @Override
    public void close() {
        other.close();
    }
}
