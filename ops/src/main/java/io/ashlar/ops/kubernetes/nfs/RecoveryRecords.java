package io.ashlar.ops.kubernetes.nfs;

import io.ashlar.common.error.Reason;
import io.ashlar.common.file.FileTree;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares Ganesha's records of the clients that may reclaim their locks after a restart. A record
 * is a directory named {@code ADDRESS-(LENGTH:OWNER)}.
 */
final class RecoveryRecords {

    static final String CURRENT = "clients";

    /** Ganesha moves the records here until its grace period ends. */
    static final String PREVIOUS = "previous";

    /** Without this file in its record, a newer Ganesha refuses a client's reclaims. */
    private static final String COMPLETE = "reclaim_complete";

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryRecords.class);

    /** The prefix with which Ganesha prints an IPv4 client of its IPv6 socket. */
    private static final String MAPPED = "::ffff:";

    private static final Pattern RECORD = Pattern.compile("([0-9a-f.:]+)(-\\([0-9]+:.{0,190}\\))");

    private RecoveryRecords() {}

    /**
     * Returns the directory with this share's records, after these changes:
     *
     * <ul>
     *   <li>The records of other shares are deleted. A clone has those of its source.
     *   <li>Those of nodes that are no longer clients are deleted, so that nobody waits for them.
     *   <li>Each record is repeated for all addresses of its node. The server may see another
     *       address than its predecessor on another node did.
     *   <li>Those of an unfinished grace period become current. Ganesha would read them only once.
     *   <li>If Ganesha {@code needsMarkers}, each gets one. Version 4 has written none, and would
     *       ignore a record that has one.
     * </ul>
     *
     * <p>The file system may be full, so only the repetitions and markers take more space than was
     * freed.
     */
    static Path prepare(ShareLayout layout, Share share, boolean needsMarkers) throws IOException {
        Path parent = layout.recovery();
        SpareDirectories spares = layout.spares();
        Path own = ShareLayout.directory(parent).resolve(Long.toString(share.id()));
        for (Path other : FileTree.list(parent)) {
            if (!other.equals(own)) {
                FileTree.delete(other);
            }
        }
        Path current = ShareLayout.directory(ShareLayout.directory(own).resolve(CURRENT));
        List<Path> found = new ArrayList<>(FileTree.list(current));
        found.addAll(FileTree.list(ShareLayout.directory(own.resolve(PREVIOUS))));
        Set<String> wanted = new LinkedHashSet<>();
        for (Path record : found) {
            List<String> names = variants(record.getFileName().toString(), share);
            if (names.isEmpty()) {
                FileTree.delete(record);
            } else {
                Path kept = current.resolve(record.getFileName());
                if (!Files.exists(kept)) {
                    spares.withSpace(() -> Files.move(record, kept));
                } else if (!kept.equals(record)) {
                    FileTree.delete(record);
                }
                wanted.addAll(names);
            }
        }
        try {
            for (String name : wanted) {
                Path record = spares.withSpace(() -> ShareLayout.directory(current.resolve(name)));
                Path marker = record.resolve(COMPLETE);
                if (!needsMarkers) {
                    Files.deleteIfExists(marker);
                } else if (!Files.exists(marker, LinkOption.NOFOLLOW_LINKS)) {
                    spares.withSpace(() -> Files.createFile(marker));
                }
            }
        } catch (IOException e) {
            LOG.warn("a client may lose its locks: {}", Reason.of(e));
        }
        return own;
    }

    /**
     * Whether Ganesha has state for a node that a change has removed. Unmounting ends that state.
     */
    static boolean hasRemovedClient(Path own, Share before, Share after) throws IOException {
        Share removed = before.without((node, _) -> after.clients().containsKey(node));
        return FileTree.list(own.resolve(CURRENT)).stream()
                .anyMatch(record -> !variants(record.getFileName().toString(), removed).isEmpty());
    }

    private static List<String> variants(String record, Share share) {
        Matcher parts = RECORD.matcher(record);
        if (!parts.matches()
                || NetUtil.createByteArrayFromIpAddressString(parts.group(1)) == null) {
            return List.of();
        }
        String seen = Share.normalize(parts.group(1));
        String prefix = parts.group(1).startsWith(MAPPED) ? MAPPED : "";
        return share.clients().values().stream()
                .filter(client -> client.addresses().contains(seen))
                .flatMap(client -> client.addresses().stream())
                .filter(address -> address.contains(":") == seen.contains(":"))
                .map(address -> prefix + address + parts.group(2))
                .toList();
    }
}
