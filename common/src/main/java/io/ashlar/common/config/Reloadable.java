package io.ashlar.common.config;

/** Configuration that was read from files, and can be reloaded while it is in use. */
public interface Reloadable {

    /**
     * Reloads the files. The new content applies from the next connection on.
     *
     * @return a description of the loaded content, for the log
     * @throws io.ashlar.common.error.StorageException {@code INVALID}, naming the file and the
     *     cause; the previous content stays in use
     */
    String readAgain();
}
