package io.ashlar.common.objects;

import io.ashlar.common.error.StorageException;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Stores named objects. A write is atomic, even if the writer crashes. Names are paths separated by
 * slashes. Thread-safe.
 *
 * <p>Failures are {@link StorageException}s. A failed write or deletion may still have taken
 * effect. Three error codes have a specific meaning:
 *
 * <ul>
 *   <li>{@code NOT_FOUND}: the store has reported that the requested object does not exist. No
 *       other failure has this code.
 *   <li>{@code IO}: the store works but cannot return this object, for example because it has a bad
 *       sector or was moved to an archive tier.
 *   <li>{@code NO_SPACE}: the store is full.
 * </ul>
 */
public interface ObjectStore extends AutoCloseable {

    /**
     * One object in a listing.
     *
     * @param archived whether it is in a storage class from which it must be restored before it can
     *     be read
     */
    record Entry(String name, long bytes, Instant modified, boolean archived) {}

    /**
     * An object that was created, overwritten or deleted after the time of a view.
     *
     * @param bytesThen empty if it did not exist at that time
     * @param bytesNow empty if it does not exist now
     * @param undo makes the object in the store itself what it was at that time. It erases no
     *     version that has data
     */
    record Change(String name, OptionalLong bytesThen, OptionalLong bytesNow, Runnable undo) {}

    /** Reads a whole object. Fails with {@code NOT_FOUND} if it does not exist. */
    byte[] read(String name);

    /** Reads a range of an object. Fails with {@code CORRUPT} if the object is too short. */
    byte[] read(String name, long offset, int length);

    /** Creates or replaces an object. */
    void write(String name, byte[] bytes);

    /** Lists the objects whose names have this prefix, sorted by name. */
    List<Entry> list(String prefix);

    /** Returns any {@code most} of the {@link #directories}, or all if there are fewer. */
    default List<String> someDirectories(int most) {
        return directories().stream().limit(most).toList();
    }

    /**
     * Lists the top-level directories, sorted. These are the parts of the object names before the
     * first slash.
     */
    default List<String> directories() {
        return list("").stream()
                .map(Entry::name)
                .filter(name -> name.indexOf('/') > 0)
                .map(name -> name.substring(0, name.indexOf('/')))
                .distinct()
                .toList();
    }

    /** Deletes an object, if it exists. */
    void delete(String name);

    /** Deletes those of the objects that exist, in any order. */
    default void deleteAll(List<String> names) {
        names.forEach(this::delete);
    }

    /** Asks the store how it protects its objects. */
    default Protection protection() {
        return Protection.of(Protection.Kind.NONE);
    }

    /**
     * Locks the current version of an object at least until a time. A lock is never shortened.
     * Fails with {@code NOT_FOUND} if the object does not exist.
     *
     * @param protection that of this store, which must lock its objects
     * @return the end of the lock that the object had before; in the past if it had none
     */
    default Instant lock(String name, Instant until, Protection protection) {
        throw StorageException.invalid("this store cannot lock objects");
    }

    /**
     * Returns a read-only view of the objects as they were just before a time. Closing it closes
     * this store. Fails with {@code INVALID} if the store keeps no earlier versions.
     */
    default ObjectStore asOf(Instant time) {
        throw StorageException.invalid(
                "this store keeps no earlier versions: --as-of needs an S3 bucket with versioning");
    }

    /** Lists how the store has changed since the time of this view; nothing if this is no view. */
    default List<Change> laterChanges() {
        return List.of();
    }

    /**
     * Limits the retries of a failing request to about two minutes whenever other work waits for
     * the caller. A store that does not retry ignores this.
     */
    default void shortenRetriesWhile(BooleanSupplier othersWait) {}

    @Override
    void close();
}
