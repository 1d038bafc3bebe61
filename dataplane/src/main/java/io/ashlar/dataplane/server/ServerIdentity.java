package io.ashlar.dataplane.server;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.file.UnusableDirectory;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ServerRow;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The identity stored in a server's directory. It is generated when the directory is first used,
 * and is bound to one cluster.
 *
 * @param server the server's name
 * @param identity a random value that keeps two machines from sharing a name
 * @param cluster the cluster that the server belongs to
 */
public record ServerIdentity(ServerId server, UUID identity, ClusterId cluster) {

    private static final String FILE = "identity.properties";
    private static final Predicate<String> OWN_ENTRY =
            Pattern.compile("((identity|devices)\\.properties|metadata-seen|device)(\\.next)?")
                    .asMatchPredicate();

    /**
     * Reads the identity from a server's directory, or creates it there. It refuses to create an
     * identity for a server name that the metadata group already knows, because that server's
     * identity must be in a different directory.
     *
     * @throws StorageException {@code INVALID} if the directory belongs to another server, {@code
     *     WRONG_CLUSTER} if it belongs to another cluster, {@code ALREADY_EXISTS} if the server has
     *     another directory, {@code IO} if the directory cannot be used
     */
    static ServerIdentity of(
            Path directory, ServerId server, ClusterId cluster, MetadataClient client) {
        try {
            Path file = directory.resolve(FILE);
            if (!Files.exists(file)) {
                refuseKnown(client, server, directory);
                PrivateFiles.ensureDirectory(directory);
                ServerIdentity made = new ServerIdentity(server, UUID.randomUUID(), cluster);
                made.save(file);
                PrivateFiles.closeDirectory(directory, OWN_ENTRY);
                return made;
            }
            ServerIdentity found = load(file);
            if (!found.server.equals(server)) {
                throw StorageException.invalid(
                        directory + " belongs to server " + found.server + ", not " + server);
            }
            if (!found.cluster.equals(cluster)) {
                throw new StorageException(
                        ErrorCode.WRONG_CLUSTER,
                        directory
                                + " belongs to cluster "
                                + found.cluster
                                + ", but the metadata group belongs to cluster "
                                + cluster
                                + ": check --metadata");
            }
            PrivateFiles.closeDirectory(directory, OWN_ENTRY);
            return found;
        } catch (IOException e) {
            throw UnusableDirectory.because(directory, e);
        }
    }

    private static void refuseKnown(MetadataClient client, ServerId server, Path directory) {
        for (ServerRow row : client.listServers().servers()) {
            if (row.id().equals(server)) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        "server name '%s' belongs to another server (at %s), and %s is not its directory: mount the disk of its directory, give this server another name, or, if this machine takes the place of the old one, run 'ashlar device adopt DEVICE --dir %s'"
                                .formatted(server, row.peerAddress(), directory, directory));
            }
        }
    }

    /**
     * Writes a registered server's identity into a new directory, after the original was lost.
     *
     * @throws StorageException {@code ALREADY_EXISTS} if the directory has an identity, {@code IO}
     *     if it cannot be used
     */
    public static void adopt(Path directory, ServerRow server, ClusterId cluster) {
        Path file = directory.resolve(FILE);
        if (Files.exists(file)) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    directory + " is already a server's directory: choose another one");
        }
        try {
            PrivateFiles.ensureDirectory(directory);
            new ServerIdentity(server.id(), server.identity(), cluster).save(file);
        } catch (IOException e) {
            throw UnusableDirectory.because(directory, e);
        }
    }

    /**
     * Reads the identity of a server's directory.
     *
     * @throws StorageException {@code NOT_FOUND} if the directory has none, {@code CORRUPT} or
     *     {@code IO} if it cannot be read
     */
    public static ServerIdentity read(Path directory) {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    directory
                            + " is not a server's directory: use the path of the server's --dir option");
        }
        try {
            return load(file);
        } catch (IOException e) {
            throw UnusableDirectory.because(directory, e);
        }
    }

    /** Whether a directory has a server's identity. */
    public static boolean exists(Path directory) {
        return Files.exists(directory.resolve(FILE));
    }

    private static ServerIdentity load(Path file) throws IOException {
        Properties p = new Properties();
        try (Reader in = TextFile.open(file)) {
            p.load(in);
        }
        try {
            return new ServerIdentity(
                    new ServerId(p.getProperty("server", "")),
                    UUID.fromString(p.getProperty("identity", "")),
                    ClusterId.parse(p.getProperty("cluster", "")));
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    file + " is damaged; restore it, or give the server a new directory",
                    e);
        }
    }

    private void save(Path file) throws IOException {
        Properties p = new Properties();
        p.setProperty("server", server.name());
        p.setProperty("identity", identity.toString());
        p.setProperty("cluster", cluster.toString());
        StringWriter text = new StringWriter();
        p.store(text, "Ashlar server identity");
        DurableFile.replace(file, text.toString());
    }
}
