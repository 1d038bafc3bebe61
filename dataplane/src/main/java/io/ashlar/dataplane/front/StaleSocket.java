package io.ashlar.dataplane.front;

import java.io.IOException;
import java.net.BindException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Removes the file of a unix socket on which no process listens any more. */
final class StaleSocket {

    private StaleSocket() {}

    /**
     * Frees the path for a new socket. Netty's epoll transport would replace any file there.
     *
     * @throws BindException if the path holds anything other than a stale socket
     */
    static void makeWay(UnixDomainSocketAddress address) throws BindException {
        remove(address);
        if (Files.exists(address.getPath(), LinkOption.NOFOLLOW_LINKS)) {
            throw new BindException("Address already in use");
        }
    }

    /** Deletes the file if it is a stale socket. */
    static void remove(UnixDomainSocketAddress address) {
        Path path = address.getPath();
        try {
            BasicFileAttributes file =
                    Files.readAttributes(
                            path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (file.isOther() && !answers(address)) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            return; // the file does not exist, or may not be deleted
        }
    }

    private static boolean answers(UnixDomainSocketAddress address) {
        try (SocketChannel probe = SocketChannel.open(address)) {
            return probe.isOpen();
        } catch (IOException e) {
            return false;
        }
    }
}
