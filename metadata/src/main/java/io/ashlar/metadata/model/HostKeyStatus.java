package io.ashlar.metadata.model;

/**
 * What a server knows of the keys of NVMe hosts.
 *
 * @param changes the number of changes of the table that its reported paths reflect
 * @param unreadable the number of hosts whose keys it cannot decrypt
 */
public record HostKeyStatus(long changes, int unreadable) {

    /** The status of a server that has read no key. */
    public static final HostKeyStatus NONE = new HostKeyStatus(0, 0);
}
