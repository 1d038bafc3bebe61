package io.ashlar.stores;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.StoreRefusal;
import io.ashlar.stores.S3Versions.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Reads the objects of a versioned bucket as they were just before a time. The server dates each
 * version, so later writes and deletions do not change what this view shows.
 */
final class S3View implements ObjectStore {
    private static final int CACHED_IDS = 1 << 16;

    private final S3Store store;
    private final S3Versions versions;
    private final Instant time;
    private final Map<String, String> ids = new ConcurrentHashMap<>();

    S3View(S3Store store, S3Versions versions, Instant time) {
        this.store = store;
        this.versions = versions;
        this.time = time;
    }

    @Override
    public byte[] read(String name) {
        return store.readVersion(name, id(name));
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        return store.readVersion(name, id(name), offset, length);
    }

    private String id(String name) {
        return Optional.ofNullable(ids.get(name))
                .or(() ->
                        listVersions(name).stream()
                                .filter(version -> version.entry().name().equals(name))
                                .map(Version::id)
                                .findAny())
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "the store has no version of %s from before %s"
                                        .formatted(name, time)));
    }

    @Override
    public List<Entry> list(String prefix) {
        return listVersions(prefix).stream()
                .map(Version::entry)
                .sorted(Comparator.comparing(Entry::name))
                .toList();
    }

    private List<Version> listVersions(String prefix) {
        List<Version> found = new ArrayList<>();
        versions.forEachObject(prefix, history -> then(history).ifPresent(found::add));
        for (Version version : found) {
            if (ids.size() >= CACHED_IDS) {
                ids.clear();
            }
            ids.put(version.entry().name(), version.id());
        }
        return found;
    }

    /** Returns the version that was current at the time of this view, if the object existed. */
    private Optional<Version> then(List<Version> history) {
        return history.stream()
                .filter(version -> version.entry().modified().isBefore(time))
                .findFirst()
                .filter(version -> !version.isMarker());
    }

    /** Some of these directories may have been empty at the time of this view. */
    @Override
    public List<String> directories() {
        return versions.directories();
    }

    @Override
    public List<Change> laterChanges() {
        List<Change> changes = new ArrayList<>();
        versions.forEachObject("", history -> change(history).ifPresent(changes::add));
        return changes;
    }

    private Optional<Change> change(List<Version> history) {
        Version current = history.getFirst();
        String name = current.entry().name();
        OptionalLong bytesNow =
                current.isMarker()
                        ? OptionalLong.empty()
                        : OptionalLong.of(current.entry().bytes());
        Optional<Version> then = then(history);
        if (then.isEmpty()) {
            return current.isMarker()
                    ? Optional.empty()
                    : Optional.of(
                            new Change(
                                    name,
                                    OptionalLong.empty(),
                                    bytesNow,
                                    () -> store.delete(name)));
        }
        Version wanted = then.get();
        List<Version> later = List.copyOf(history.subList(0, history.indexOf(wanted)));
        return current.hasContentOf(wanted)
                ? Optional.empty()
                : Optional.of(
                        new Change(
                                name,
                                OptionalLong.of(wanted.entry().bytes()),
                                bytesNow,
                                () -> makeCurrent(wanted, later)));
    }

    /** Removing delete markers needs no space, unlike a copy, but the credentials may not do it. */
    private void makeCurrent(Version wanted, List<Version> later) {
        if (later.stream().allMatch(Version::isMarker)) {
            try {
                later.forEach(versions::removeMarker);
                return;
            } catch (StorageException e) {
                if (!StoreRefusal.caused(e)) {
                    throw e;
                }
            }
        }
        versions.copyToCurrent(wanted);
    }

    @Override
    public void write(String name, byte[] bytes) {
        throw readOnly();
    }

    @Override
    public void delete(String name) {
        throw readOnly();
    }

    private static StorageException readOnly() {
        return new StorageException(
                ErrorCode.INVALID,
                "with --as-of, the store is read-only; 'ashlar store rewind' makes those versions current");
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
