package io.ashlar.common.objects;

import io.ashlar.common.error.StorageException;
import java.time.Instant;
import java.util.List;

/**
 * Keeps objects by name. An object is there as a whole or not at all, also when a writer dies.
 * Names have parts between slashes. Thread-safe.
 *
 * <p>Failures are {@link StorageException}s. {@code NOT_FOUND} means that the store says that one
 * object does not exist, and nothing else. {@code IO} means that the store works but cannot return
 * one object, for example because of a bad sector or an archive tier. {@code NO_SPACE} means that
 * the store is full. A write or deletion that failed may have taken effect.
 */
public interface ObjectStore extends AutoCloseable {

    /** An object in a list. */
    record Entry(String name, long bytes, Instant modified) {}

    /** A whole object; {@code NOT_FOUND} if there is none. */
    byte[] read(String name);

    /** So many bytes of an object; {@code CORRUPT} if it has fewer. */
    byte[] read(String name, long offset, int length);

    /** Makes an object, or replaces it. */
    void write(String name, byte[] bytes);

    /** Makes an object unless there is one of that name; whether it did. */
    boolean create(String name, byte[] bytes);

    /** Those whose names begin so, in order. */
    List<Entry> list(String prefix);

    /** The first parts of all names that have more than one part, in order and without slashes. */
    default List<String> directories() {
        return list("").stream()
                .map(Entry::name)
                .filter(name -> name.indexOf('/') > 0)
                .map(name -> name.substring(0, name.indexOf('/')))
                .distinct()
                .toList();
    }

    /** Deletes an object, if it is there. */
    void delete(String name);

    /** Deletes those of the objects that are there, in any order. */
    default void deleteAll(List<String> names) {
        names.forEach(this::delete);
    }

    @Override
    void close();
}
