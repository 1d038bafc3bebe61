package io.ashlar.ops.backup.store;

import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.Protection;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Passes each request to a store through an {@link Interceptor}, which may refuse or limit it. */
final class InterceptedStore implements ObjectStore {
    /** Runs the requests. */
    interface Interceptor {
        <T> T run(boolean changes, Supplier<T> request);

        default <T> T read(Supplier<T> request) {
            return run(false, request);
        }

        default <T> T change(Supplier<T> request) {
            return run(true, request);
        }
    }

    private final Interceptor interceptor;
    private final ObjectStore store;

    /** Opens the store, which counts as a read. */
    InterceptedStore(Interceptor interceptor, Supplier<ObjectStore> opener) {
        this.interceptor = interceptor;
        this.store = interceptor.read(opener);
    }

    @Override
    public byte[] read(String name) {
        return interceptor.read(() -> store.read(name));
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        return interceptor.read(() -> store.read(name, offset, length));
    }

    @Override
    public void write(String name, byte[] bytes) {
        change(() -> store.write(name, bytes));
    }

    @Override
    public List<Entry> list(String prefix) {
        return interceptor.read(() -> store.list(prefix));
    }

    @Override
    public List<String> directories() {
        return interceptor.read(store::directories);
    }

    @Override
    public List<String> someDirectories(int most) {
        return interceptor.read(() -> store.someDirectories(most));
    }

    @Override
    public void delete(String name) {
        change(() -> store.delete(name));
    }

    @Override
    public void deleteAll(List<String> names) {
        change(() -> store.deleteAll(names));
    }

    @Override
    public Protection protection() {
        return interceptor.read(store::protection);
    }

    @Override
    public Instant lock(String name, Instant until, Protection protection) {
        return interceptor.change(() -> store.lock(name, until, protection));
    }

    @Override
    public ObjectStore asOf(Instant time) {
        return new InterceptedStore(interceptor, () -> store.asOf(time));
    }

    @Override
    public List<Change> laterChanges() {
        return interceptor.read(store::laterChanges);
    }

    private void change(Runnable request) {
        interceptor.change(() -> {
            request.run();
            return true;
        });
    }

    @Override
    public void shortenRetriesWhile(BooleanSupplier othersWait) {
        store.shortenRetriesWhile(othersWait);
    }

    @Override
    public void close() {
        store.close();
    }
}
