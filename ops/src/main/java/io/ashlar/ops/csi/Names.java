package io.ashlar.ops.csi;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Names of Ashlar for those that the caller chose. They are the ids, too: 128 bytes have room for
 * {@code VOLUME@SNAPSHOT}. Kubernetes' own names stay as they are.
 */
final class Names {

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final String OF_SOURCE = "csi-source-";
    private static final int DIGEST_BYTES = 20;

    private Names() {}

    /** The same for the same name, always. */
    static String of(String wanted) {
        return PLAIN.matcher(wanted).matches() ? wanted : "csi-" + digest(wanted);
    }

    /** Under which a volume is cut that another one begins as. */
    static String ofSource(String clone) {
        return OF_SOURCE + digest(clone);
    }

    /** Whether a snapshot was made for that. */
    static boolean isOfSource(SnapshotName name) {
        return name.snapshot().startsWith(OF_SOURCE);
    }

    private static String digest(String text) {
        return Sha256.hex(text.getBytes(StandardCharsets.UTF_8)).substring(0, 2 * DIGEST_BYTES);
    }

    /** A snapshot by its id. */
    static SnapshotName snapshot(String id) {
        return SnapshotName.of(id)
                .orElseThrow(() ->
                        new CallFailure(Status.NOT_FOUND, "there is no snapshot '" + id + "'"));
    }
}
