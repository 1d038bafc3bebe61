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
    private final boolean exposed;
    private final List<Runnable> actions = new CopyOnWriteArrayList<>();
    private volatile AccessList rules;

    private AccessFile(Path path, boolean exposed) {
        this.path = path;
        this.exposed = exposed;
        this.rules = AccessList.of(TextFile.read(path), exposed);
    }

    /**
     * Reads a file.
     *
     * @param exposed whether clients without a certificate can connect from an untrusted network.
     *     Only a rule that names {@code anonymous} may then admit them, also after a reload.
     * @throws io.ashlar.common.error.StorageException {@code INVALID} naming the file and the line
     */
    public static AccessFile open(Path path, boolean exposed) {
        return new AccessFile(path, exposed);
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
        rules = AccessList.of(TextFile.read(path), exposed);
        actions.forEach(Runnable::run);
        return rules.size() + " access rules of " + path;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
