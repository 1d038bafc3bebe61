package io.ashlar.ops.backup.store;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/**
 * The holds on the backups of one volume, and the only place that deletes a backup's root.
 *
 * <p>A command that stores a hold takes no lock, so it can race with a deletion. Each side
 * therefore writes an object first, and then looks for the other's: a {@link BackupHold} stores the
 * hold and lists the deletion markers, and {@link #deleteUnlessHeld} stores a marker and lists the
 * holds. At least one of them sees the other.
 *
 * <p>The name of a hold's object says which backup is held. The content only describes the owner,
 * so a damaged hold still protects its backup. All objects are directly in the volume's directory,
 * where an empty one can be created even if the store is full.
 */
final class Holds {
    /** An owner counts as stopped if its last heartbeat is older than this. */
    static final Duration HEARTBEAT_TIMEOUT = Duration.ofMinutes(5);

    private static final String HEARTBEAT = ".heartbeat";
    private static final String UNKNOWN_OWNER = "an unknown owner";
    private static final Pattern BACKUP_AND_ID =
            Pattern.compile("([^@/]+)@([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    /** A listed hold or deletion marker. */
    record Stored(String object, String backup, UUID id, Instant modified) {}

    private final VolumeStore store;
    private final ObjectStore objects;

    Holds(VolumeStore store) {
        this.store = store;
        this.objects = store.objects();
    }

    String object(String backup, UUID id) {
        return store.holds() + VolumeStore.checked(backup) + "@" + id;
    }

    static String heartbeat(String hold) {
        return hold + HEARTBEAT;
    }

    /** The content of a hold's object. It is encrypted if the store has a key. */
    byte[] encode(String object, String owner) {
        String text = Json.MAPPER.createObjectNode().put("owner", owner).toString();
        return store.form().sealObject(object, text.getBytes(StandardCharsets.UTF_8));
    }

    private String owner(String object) {
        try {
            return Json.MAPPER
                    .readTree(store.form().openObject(object, objects.read(object)))
                    .path("owner")
                    .asString(UNKNOWN_OWNER);
        } catch (JacksonException | StorageException _) {
            return UNKNOWN_OWNER;
        }
    }

    /** Ignores heartbeats and stray files. */
    private static List<Stored> parse(String prefix, List<ObjectStore.Entry> listed) {
        List<Stored> stored = new ArrayList<>();
        for (ObjectStore.Entry entry : listed) {
            Matcher name = BACKUP_AND_ID.matcher(entry.name().substring(prefix.length()));
            if (name.matches()) {
                stored.add(
                        new Stored(
                                entry.name(),
                                name.group(1),
                                UUID.fromString(name.group(2)),
                                entry.modified()));
            }
        }
        return stored;
    }

    private List<Stored> stored(String prefix) {
        return parse(prefix, objects.list(prefix));
    }

    /** Looks for one hold in a listing, which is how a deleting command would see it. */
    Optional<Stored> find(String object) {
        return stored(store.holds()).stream().filter(hold -> hold.object.equals(object)).findAny();
    }

    /** The names of the held backups. */
    Set<String> heldBackups() {
        return stored(store.holds()).stream().map(Stored::backup).collect(Collectors.toSet());
    }

    /** Describes the holds that a filter selects. */
    List<Hold> list(Predicate<Stored> wanted) {
        List<ObjectStore.Entry> listed = objects.list(store.holds());
        Instant oldest = store.environment().clock().instant().minus(HEARTBEAT_TIMEOUT);
        Set<String> recent =
                listed.stream()
                        .filter(entry -> entry.modified().isAfter(oldest))
                        .map(ObjectStore.Entry::name)
                        .collect(Collectors.toSet());
        return parse(store.holds(), listed).stream()
                .filter(wanted)
                .map(hold ->
                        new Hold(
                                hold.id,
                                store.volume(),
                                hold.backup,
                                owner(hold.object),
                                hold.modified,
                                recent.contains(heartbeat(hold.object))))
                .toList();
    }

    List<Hold> on(String backup) {
        return list(hold -> hold.backup.equals(backup));
    }

    /** Removes the holds with this id, and returns them. */
    List<Hold> release(UUID id) {
        List<Hold> released = list(hold -> hold.id.equals(id));
        released.forEach(hold -> remove(object(hold.backup(), id)));
        return released;
    }

    void remove(String hold) {
        objects.delete(heartbeat(hold));
        objects.delete(hold);
    }

    /** The markers of the commands that may still delete this backup without seeing a new hold. */
    List<Stored> deletionMarkers(String backup) {
        return stored(store.deletionMarkers()).stream()
                .filter(marker -> marker.backup.equals(backup))
                .toList();
    }

    /**
     * Deletes a backup's root, unless the backup is held. Callers skip the backups that they know
     * to be held, because a kill could leave a marker that makes a resumed restore warn.
     *
     * @return the holds that prevented the deletion; empty if the root was deleted
     */
    List<Hold> deleteUnlessHeld(VolumeLock lock, String backup) {
        List<Hold> holds;
        String marker = store.deletionMarkers() + backup + "@" + UUID.randomUUID();
        try {
            objects.write(marker, new byte[0]);
            holds = on(backup);
            if (holds.isEmpty()) {
                store.environment().record("backup.delete", store.volume() + "@" + backup, "");
            }
            lock.check();
        } catch (StorageException e) {
            removeMarker(marker, e);
            throw e;
        }
        if (holds.isEmpty()) {
            // If this fails, the marker stays, because the request may still take effect.
            objects.delete(store.root(backup));
        }
        objects.delete(marker);
        return holds;
    }

    private void removeMarker(String marker, StorageException cause) {
        try {
            objects.delete(marker);
        } catch (StorageException e) {
            cause.addSuppressed(e);
        }
    }

    /**
     * What interrupted commands have left: heartbeats without a hold, and the deletion markers of
     * backups that no longer exist. The marker of an existing backup stays, because its command may
     * only be paused.
     */
    List<String> leftovers(Predicate<String> backupExists) {
        List<String> listed =
                objects.list(store.holds()).stream().map(ObjectStore.Entry::name).toList();
        return Stream.concat(
                        listed.stream().filter(name -> isHeartbeatWithoutHold(name, listed)),
                        stored(store.deletionMarkers()).stream()
                                .filter(marker -> !backupExists.test(marker.backup))
                                .map(Stored::object))
                .toList();
    }

    private boolean isHeartbeatWithoutHold(String object, List<String> listed) {
        if (!object.endsWith(HEARTBEAT)) {
            return false;
        }
        String hold = object.substring(0, object.length() - HEARTBEAT.length());
        return BACKUP_AND_ID.matcher(hold.substring(store.holds().length())).matches()
                && !listed.contains(hold);
    }
}
