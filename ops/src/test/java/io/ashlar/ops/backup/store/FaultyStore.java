package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** One command's view of a store. It numbers the command's requests, and makes one of them fail. */
final class FaultyStore extends ForwardingStore {
    enum Kind {
        /** The request fails and has no effect. */
        FAILS,
        /** The request takes effect, and its reply is lost. */
        LOSES_REPLY,
        /** The request takes effect, and the process is killed. */
        KILLS,
        /**
         * A pack or hold is acknowledged but not stored, a range is read as zeros, or a listing of
         * backups or packs lacks its last entry.
         */
        LIES
    }

    record Fault(int request, Kind kind) {
        static final Fault NONE = new Fault(-1, Kind.FAILS);
    }

    private final Fault fault;
    private final IntConsumer beforeRequest;
    private int requests;
    private boolean killed;

    FaultyStore(ObjectStore other, Fault fault, IntConsumer beforeRequest) {
        super(other);
        this.fault = fault;
        this.beforeRequest = beforeRequest;
    }

    int requests() {
        return requests;
    }

    boolean killed() {
        return killed;
    }

    private <T> T request(Supplier<T> honest, Supplier<T> lying) {
        int number = requests++;
        beforeRequest.accept(number);
        if (!killed && number != fault.request) {
            return honest.get();
        }
        if (!killed && fault.kind == Kind.LIES) {
            return lying.get();
        }
        if (!killed && fault.kind != Kind.FAILS) {
            killed = fault.kind == Kind.KILLS;
            var _ = VolumeStore.unlessDamaged(honest);
        }
        throw new StorageException(ErrorCode.UNAVAILABLE, "injected: " + fault);
    }

    private <T> T request(Supplier<T> honest) {
        return request(honest, honest);
    }

    @Override
    public byte[] read(String name) {
        return request(() -> super.read(name));
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        return request(() -> super.read(name, offset, length), () -> new byte[length]);
    }

    @Override
    public void write(String name, byte[] bytes) {
        Supplier<String> honest =
                () -> {
                    super.write(name, bytes);
                    return name;
                };
        request(
                honest,
                () -> name.contains("/packs/") || name.contains("/hold-") ? name : honest.get());
    }

    @Override
    public List<Entry> list(String prefix) {
        return request(
                () -> super.list(prefix),
                () -> {
                    List<Entry> all = super.list(prefix);
                    return prefix.endsWith("/backups/") || prefix.endsWith("/packs/")
                            ? all.subList(0, Math.max(0, all.size() - 1))
                            : all;
                });
    }

    @Override
    public void delete(String name) {
        request(() -> {
            super.delete(name);
            return name;
        });
    }
}
