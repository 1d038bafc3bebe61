package io.ashlar.ops.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.objects.BucketSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/**
 * Reads and writes a recovery kit: a text file with the definition of a store, and the instructions
 * for a restore. It has comments, and lines {@code FIELD: VALUE}. The last field is a checksum of
 * the others.
 */
public final class RecoveryKit {
    private static final String VERSION_FIELD = "ashlar-recovery-kit";
    private static final String VERSION = "1";
    private static final String CHECKSUM_FIELD = "checksum";

    private static final String INSTRUCTIONS =
"""
# Recovery kit of an Ashlar backup store
#
# Whoever has this file can read and delete the backups. Keep it private, and keep a copy
# outside the cluster and the store. Below, KIT stands for the path of this file.
#
# To restore after the loss of the cluster, set up a new cluster, and run:
#     ashlar store add --kit KIT
#     ashlar backup restore-all
# If the store has moved, add a name and the new location to the first command. If its
# credentials have changed or are not below, add --credentials FILE. Do not edit the fields.
# For encrypted volumes, add --master-key FILE to the second command, with the master key
# of the new cluster. The old master key is not needed.
# The new cluster takes over these backups and their schedules. For a rehearsal, add --trial.
#
# If someone has deleted or overwritten the objects in a versioned bucket, first find a
# time before that, such as 2027-01-31T18:00:00Z, and return the store to it:
#     ashlar backup verify --kit KIT --as-of TIME
#     ashlar store rewind --kit KIT --as-of TIME
# If the credentials below were revoked, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
#
# To get a raw image of a volume, without any cluster:
#     ashlar backup list --kit KIT
#     ashlar backup restore VOLUME --to-file VOLUME.img --kit KIT

""";

    private RecoveryKit() {}

    /** Returns a kit without its instructions. */
    public static String encode(StoreDefinition store) {
        BucketSettings bucket = store.bucket();
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put(VERSION_FIELD, VERSION);
        fields.put("name", store.name());
        fields.put("location", store.location());
        fields.put("key", store.key());
        fields.put("endpoint", bucket.endpoint());
        fields.put("region", bucket.region());
        fields.put("addressing", bucket.virtualHosted() ? "virtual" : "");
        fields.put("access-key", bucket.accessKey());
        fields.put("secret-key", bucket.secretKey());
        fields.put("ca", bucket.ca());
        fields.put(CHECKSUM_FIELD, checksum(fields));
        return text(fields);
    }

    /** An empty value has no line, and a value of several lines repeats its field. */
    private static String text(Map<String, String> fields) {
        return fields.entrySet().stream()
                .flatMap(field ->
                        field.getValue().lines().map(line -> field.getKey() + ": " + line + "\n"))
                .collect(Collectors.joining());
    }

    private static String checksum(Map<String, String> fields) {
        CRC32 crc = new CRC32();
        crc.update(text(fields).getBytes(UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /** Reverses {@link #encode}. */
    public static StoreDefinition decode(String text) {
        return parse(TextFile.of(Path.of("the store's definition"), text.getBytes(UTF_8)));
    }

    /**
     * Reads a kit.
     *
     * @throws StorageException {@code INVALID} if it is incomplete or changed. No message quotes
     *     the file
     */
    public static StoreDefinition read(Path file) {
        return parse(BackupKey.readFile("the recovery kit", file, () -> TextFile.read(file)));
    }

    private static StoreDefinition parse(TextFile file) {
        Map<String, String> fields = fields(file);
        if (!fields.containsKey(VERSION_FIELD)) {
            throw invalid(file.path() + " is not a recovery kit, or is incomplete");
        }
        String checksum = fields.remove(CHECKSUM_FIELD);
        if (checksum == null) {
            throw invalid(file.path() + " is incomplete: its last line, the checksum, is missing");
        }
        if (!checksum.equalsIgnoreCase(checksum(fields))) {
            throw invalid(
                    file.path()
                            + " does not match its checksum: a field is mistyped, changed or missing");
        }
        UnaryOperator<String> value = name -> fields.getOrDefault(name, "");
        if (!value.apply(VERSION_FIELD).equals(VERSION)) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    file.path() + " was written by a later version of ashlar");
        }
        return new StoreDefinition(
                value.apply("name"),
                value.apply("location"),
                value.apply("key"),
                new BucketSettings(
                        value.apply("endpoint"),
                        value.apply("region"),
                        value.apply("ca"),
                        value.apply("addressing").equals("virtual"),
                        value.apply("access-key"),
                        value.apply("secret-key")));
    }

    private static Map<String, String> fields(TextFile file) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < file.lines().size(); i++) {
            String line = file.lines().get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] parts = line.split(" *: *", 2);
            if (parts.length < 2) {
                throw file.wrong(
                        i + 1, "is not a line of a recovery kit, which has the form FIELD: VALUE");
            }
            fields.merge(
                    parts[0].toLowerCase(Locale.ROOT),
                    parts[1],
                    (first, next) -> first + "\n" + next);
        }
        return fields;
    }

    /**
     * Writes a kit durably, for its owner alone. An existing file is accepted only if it is the
     * same kit.
     */
    public static void write(Path file, StoreDefinition store) {
        Path directory = file.toAbsolutePath().resolveSibling("");
        try {
            if (store.isDirectory()
                    && Files.exists(Path.of(store.location()))
                    && directory.toRealPath().startsWith(Path.of(store.location()).toRealPath())) {
                throw invalid(
                        "the recovery kit must not be inside the store: choose another file than "
                                + file);
            }
            if (Files.notExists(file)) {
                create(file, INSTRUCTIONS + encode(store));
            }
            if (!holds(file, store)) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        file
                                + " has other content, and is not overwritten: move it away, or choose another file for the recovery kit");
            }
            try (FileChannel written = FileChannel.open(file)) {
                written.force(true);
            }
            DurableFile.syncNames(directory);
        } catch (IOException e) {
            throw StorageException.io("cannot write the recovery kit " + file, e);
        }
    }

    private static void create(Path file, String text) throws IOException {
        PrivateFiles.createFile(file);
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            Files.delete(file);
            throw e;
        }
    }

    private static boolean holds(Path file, StoreDefinition store) {
        try {
            return Files.isRegularFile(file) && read(file).equals(store);
        } catch (StorageException _) {
            return false;
        }
    }

    private static StorageException invalid(String message) {
        return new StorageException(ErrorCode.INVALID, message);
    }
}
