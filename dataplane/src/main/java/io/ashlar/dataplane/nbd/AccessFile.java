package io.ashlar.dataplane.nbd;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.config.TextFile;
import io.ashlar.dataplane.nbd.protocol.Access;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Access rules that are loaded from a file and can be reloaded. Thread-safe. */
public final class AccessFile implements AccessRules, Reloadable {

    private final Path path;
    private final List<Runnable> actions = new CopyOnWriteArrayList<>();
    private volatile AccessList rules;

    private AccessFile(Path path, AccessList rules) {
        this.path = path;
        this.rules = rules;
    }

    /**
     * Reads a file.
     *
     * @throws io.ashlar.common.error.StorageException {@code INVALID} naming the file and the line
     */
    public static AccessFile open(Path path) {
        return new AccessFile(path, AccessList.of(TextFile.read(path)));
    }

    @Override
    public Access access(Client client, String volume) {
        return rules.access(client, volume);
    }

    @Override
    public void onChange(Runnable action) {
        actions.add(action);
    }

    @Override
    public String readAgain() {
        rules = AccessList.of(TextFile.read(path));
        actions.forEach(Runnable::run);
        return rules.size() + " access rules of " + path;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
