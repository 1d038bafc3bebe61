package io.ashlar.metadata.model;

import java.util.Locale;

/**
 * The content that a rewrite gives to a volume. It has all that is needed to finish the rewrite in
 * another process.
 *
 * @param name the snapshot's name, the backup as {@code VOLUME@NAME}, or the image's path
 * @param version what tells this source from another with the same name
 * @param bytes the length of the range that is replaced, from the start of the volume; 0 for all of
 *     it
 * @param store the location of a backup's store; empty for other kinds
 * @param keyFile the path of the file with a backup store's key; empty if there is none
 * @param skipUnreadable whether the damaged blocks of a backup become zeros
 */
public record RewriteSource(
        Kind kind,
        String name,
        String version,
        long bytes,
        String store,
        String keyFile,
        boolean skipUnreadable) {

    /** The commands that rewrite a volume. */
    public enum Kind {
        REVERT,
        RESTORE,
        IMPORT;

        /** Returns the command's name. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the source of a revert to this snapshot of the volume. */
    public static RewriteSource ofSnapshot(SnapshotRow snapshot) {
        return new RewriteSource(
                Kind.REVERT, snapshot.name(), snapshot.id().toString(), 0, "", "", false);
    }

    /** Whether both give the same content, wherever they read it from. */
    public boolean sameContent(RewriteSource other) {
        return kind == other.kind
                && name.equals(other.name)
                && version.equals(other.version)
                && bytes == other.bytes;
    }

    /** Returns one short line for the volume's users, which names no directory or store. */
    public String description() {
        return switch (kind) {
            case REVERT -> "revert to snapshot " + name;
            case RESTORE -> "restore of backup " + name;
            case IMPORT ->
                    "import of " + Utf8.oneLine(name.substring(name.lastIndexOf('/') + 1), 200);
        };
    }
}
