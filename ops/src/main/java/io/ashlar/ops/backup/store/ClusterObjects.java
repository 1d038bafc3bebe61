package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.Compression;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.json.Json;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Reads and writes the JSON documents under {@code _clusters/}, which are encoded like roots. Each
 * key has its own directory, because the volumes of an unregistered store can have different keys.
 */
final class ClusterObjects {
    private static final String TOP = "_clusters/";
    private static final Pattern NAME =
            Pattern.compile(TOP + "([^/]+)/[^/]+/((?:[a-z]+/)?[^./][^/]*)");

    private final ObjectStore objects;
    private final Optional<BackupKey> key;
    private final PackForm form;

    ClusterObjects(ObjectStore objects, Optional<BackupKey> key, Compression compression) {
        this.objects = objects;
        this.key = key;
        this.form = new PackForm(compression, key);
    }

    boolean isEncrypted() {
        return key.isPresent();
    }

    /** Returns the prefix of the objects in a directory, such as that with a cluster's id. */
    String directory(String name) {
        return TOP + name + "/" + key.map(secret -> secret.checkValue(TOP)).orElse("plain") + "/";
    }

    List<String> list(String prefix) {
        return objects.list(prefix).stream().map(ObjectStore.Entry::name).toList();
    }

    /** Stores a document, and reads it back. */
    void write(String object, Object document) {
        key.ifPresent(BackupKey::requireSecret);
        objects.write(object, form.sealObject(object, Json.MAPPER.writeValueAsBytes(document)));
        form.openObject(object, objects.read(object));
    }

    /** Returns empty if the document is missing or damaged. */
    <T> Optional<T> read(String object, Class<T> type) {
        return VolumeStore.unlessDamaged(() -> {
            try {
                return Json.MAPPER.readValue(form.openObject(object, objects.read(object)), type);
            } catch (JacksonException _) { // its message may quote a secret
                throw new StorageException(ErrorCode.CORRUPT, object + " is damaged");
            }
        });
    }

    /** Copies the documents of this key that the target lacks, or has from an earlier time. */
    void copyTo(ClusterObjects target, Consumer<String> warnings) {
        Map<String, Instant> stored =
                target.objects.list(TOP).stream()
                        .collect(
                                Collectors.toMap(
                                        ObjectStore.Entry::name, ObjectStore.Entry::modified));
        Set<String> recorded = new TreeSet<>();
        for (ObjectStore.Entry entry : objects.list(TOP)) {
            Matcher name = NAME.matcher(entry.name());
            if (!name.matches() || !entry.name().startsWith(directory(name.group(1)))) {
                continue;
            }
            String copy = target.directory(name.group(1)) + name.group(2);
            if (name.group(2).startsWith(ClusterRecords.DIRECTORY)) {
                recorded.add(name.group(1));
            } else if (stored.getOrDefault(copy, Instant.MIN).isBefore(entry.modified())) {
                read(entry.name(), JsonNode.class)
                        .ifPresentOrElse(
                                document -> target.write(copy, document),
                                () ->
                                        warnings.accept(
                                                entry.name() + " is damaged, and was not copied"));
            }
        }
        for (String cluster : recorded) {
            new ClusterRecords(this, cluster, warnings)
                    .copyTo(new ClusterRecords(target, cluster, warnings));
        }
    }

    void deleteAll(List<String> names) {
        if (!names.isEmpty()) {
            objects.deleteAll(names);
        }
    }
}
