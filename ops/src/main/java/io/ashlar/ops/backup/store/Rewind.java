package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.ObjectStore.Change;
import io.ashlar.common.objects.Protection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the objects of a versioned store what they were at the time of a view. It erases no data,
 * and leaves other programs' objects alone. It can be repeated, also with another time.
 */
public final class Rewind {
    private static final int IN_FLIGHT = 16;
    private static final Pattern ROOT = Pattern.compile("([^/_][^/]*)/backups/([^/]+)");
    private static final Pattern DAMAGE_MARKER = Pattern.compile("[^/]+/damaged/[^/]+");

    /**
     * The objects of running commands. They would block others if they were brought back. Holds
     * stay as they are, because a restore that began after that time still needs its backup.
     */
    private static final Pattern SHORT_LIVED =
            Pattern.compile("[^/]+/(lock|(lock-|deleting-|checkpoints/|pending/)[^/]+)");

    private final ObjectStore view;
    private final List<Change> changes;

    Rewind(ObjectStore view) {
        this.view = view;
        this.changes = changes();
    }

    private List<Change> changes() {
        return view.laterChanges().stream().filter(Rewind::isUndone).toList();
    }

    private static boolean isUndone(Change change) {
        return ObjectLocks.NEEDED.matcher(change.name()).matches()
                || DAMAGE_MARKER.matcher(change.name()).matches()
                || (change.bytesThen().isEmpty() && SHORT_LIVED.matcher(change.name()).matches());
    }

    /** The number of deleted or overwritten objects that it brings back. */
    public long recoveredObjects() {
        return changes.stream().filter(change -> change.bytesThen().isPresent()).count();
    }

    /** The backups from after that time, as {@code VOLUME@NAME}. They become noncurrent. */
    public List<String> laterBackups() {
        return changes.stream()
                .filter(change -> change.bytesThen().isEmpty())
                .map(change -> ROOT.matcher(change.name()))
                .filter(Matcher::matches)
                .map(root -> root.group(1) + "@" + root.group(2))
                .toList();
    }

    /** Changes the store. No root is visible without its packs, even if this is interrupted. */
    public void run() {
        for (int phase = 1; phase <= 3; phase++) {
            try (Ahead<Change> requests = new Ahead<>(IN_FLIGHT, _ -> {})) {
                for (Change change : changes) {
                    if (phase(change) == phase) {
                        requests.add(() -> {
                            change.undo().run();
                            return change;
                        });
                    }
                }
                requests.finish();
            }
        }
        // Only sizes are compared: with some kinds of encryption, a copy has another ETag.
        for (Change change : changes()) {
            if (!change.bytesThen().equals(change.bytesNow())) {
                throw new StorageException(
                        ErrorCode.CONFLICT,
                        "%s is still not as it was: make sure that nothing else writes to the store, and repeat the command"
                                .formatted(change.name()));
            }
        }
    }

    /** 1. Bring back the packs. 2. Bring back or delete the roots. 3. Delete the later packs. */
    private static int phase(Change change) {
        if (ROOT.matcher(change.name()).matches()) {
            return 2;
        }
        return change.bytesThen().isPresent() ? 1 : 3;
    }

    /** Warns that a store has lost or damaged objects that its earlier versions may still have. */
    static void suggest(ObjectStore objects, Environment environment) {
        try {
            if (objects.protection().kind() == Protection.Kind.NONE) {
                return;
            }
        } catch (StorageException _) {
            return; // the caller reports the loss itself
        }
        environment
                .warnings()
                .accept(
                        "if objects were deleted or overwritten, the bucket may have their earlier versions: read them with --as-of TIME, or make them current with 'ashlar store rewind --as-of TIME%s'"
                                .formatted(environment.storeOptions()));
    }
}
