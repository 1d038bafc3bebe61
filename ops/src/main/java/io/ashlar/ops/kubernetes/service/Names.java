package io.ashlar.ops.kubernetes.service;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.grpc.CallFailure;
import io.grpc.Status;
import java.util.regex.Pattern;

/**
 * Maps the volume and snapshot names in CSI requests to valid Ashlar names, which also serve as CSI
 * ids. The names that Kubernetes generates are valid and stay unchanged; invalid names are hashed.
 * A mapped name has at most 63 characters, so that {@code VOLUME@SNAPSHOT} fits CSI's limit of 128
 * bytes.
 */
public final class Names {

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final String OF_SOURCE = "csi-source-";
    private static final String OF_GROUP = "csi-group-";
    private static final String OF_NFS_SERVER = "+server";
    private static final int DIGEST_BYTES = 20;

    private Names() {}

    /** The Ashlar name for a caller's name. The mapping is deterministic. */
    public static String of(String wanted) {
        return PLAIN.matcher(wanted).matches() ? wanted : "csi-" + digest(wanted);
    }

    /**
     * The name for a single snapshot. It never has the prefix of a temporary snapshot or a group.
     */
    public static String ofSnapshot(String wanted) {
        return isOfSource(wanted) || isOfGroup(wanted) ? "csi-" + digest(wanted) : of(wanted);
    }

    /** The id of a group snapshot, which is also the name of its snapshot of each volume. */
    public static String ofGroup(String wanted) {
        return OF_GROUP + (PLAIN.matcher(OF_GROUP + wanted).matches() ? wanted : digest(wanted));
    }

    /** Whether the snapshots with this name form a group snapshot. */
    public static boolean isOfGroup(String snapshot) {
        return snapshot.startsWith(OF_GROUP);
    }

    /** The name of the temporary snapshot from which a volume is cloned. */
    public static String ofSource(String clone) {
        return OF_SOURCE + digest(clone);
    }

    /** Whether a snapshot is a temporary one that was taken to clone a volume. */
    public static boolean isOfSource(String snapshot) {
        return snapshot.startsWith(OF_SOURCE);
    }

    /**
     * The CSI id under which the NFS server of a shared volume uses it. Kubernetes could not tell
     * the server from the clients if both used one id. No volume has such a name.
     */
    public static String ofNfsServer(String volume) {
        return volume + OF_NFS_SERVER;
    }

    public static boolean isOfNfsServer(String id) {
        return id.endsWith(OF_NFS_SERVER);
    }

    /** The volume that a CSI id refers to. */
    public static String volumeOf(String id) {
        return isOfNfsServer(id) ? id.substring(0, id.length() - OF_NFS_SERVER.length()) : id;
    }

    private static String digest(String text) {
        return Sha256.ofText(text).substring(0, 2 * DIGEST_BYTES);
    }

    /** Parses a CSI snapshot id. */
    public static SnapshotName snapshot(String id) {
        return SnapshotName.of(id)
                .orElseThrow(() ->
                        new CallFailure(Status.NOT_FOUND, "there is no snapshot '" + id + "'"));
    }
}
