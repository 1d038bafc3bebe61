package io.ashlar.ops.replication.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.PinnedAuthority;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.RemoveRemote;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.apiclient.TokenFile;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.replication.RemoteChange;
import io.ashlar.ops.replication.RemoteToken;
import io.ashlar.ops.replication.RemotesReport;
import io.ashlar.ops.replication.ReplicationGroups;
import io.ashlar.ops.report.DoneReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar remote}: the other clusters, from which this one pulls replicas. */
@Command(
        name = "remote",
        addMethodSubcommands = false,
        description = "Adds, lists and removes the clusters from which this one pulls replicas.")
public record RemoteCommands(Session session) {

    /** The options of {@code add} and {@code set}. */
    static final class Settings {
        @Option(
                names = "--url",
                paramLabel = "URL",
                split = ",",
                description = "The address of the remote's API. Repeat it for further instances.")
        private List<String> urls = new ArrayList<>();

        @Option(
                names = "--token-file",
                paramLabel = "FILE",
                description = "The file on the runners with the token that the remote has issued.")
        private Optional<Path> token = Optional.empty();

        @Option(
                names = "--ca-file",
                paramLabel = "FILE",
                description =
                        "The file on the runners with the remote's certificate authority (default: those of Java).")
        private Optional<Path> authority = Optional.empty();

        @Option(
                names = "--save-token",
                paramLabel = "FILE",
                description =
                        "Reads the token once, from a file or from standard input for -, and keeps it encrypted in the cluster. It replaces --token-file.")
        private Optional<Path> savedToken = Optional.empty();

        @Option(
                names = "--fingerprint",
                paramLabel = "SHA256",
                description =
                        "The fingerprint of the remote's built-in authority. It replaces --ca-file.")
        private Optional<String> fingerprint = Optional.empty();

        @Option(
                names = "--master-key",
                paramLabel = "FILE",
                description =
                        "The file on the runners with this cluster's master key, for replicas of encrypted volumes.")
        private Optional<Path> masterKey = Optional.empty();

        @Option(
                names = "--bandwidth",
                paramLabel = "SIZE",
                description =
                        "The limit on the compressed bytes per second of all groups (default: 0, no limit).")
        private Optional<ByteSize> bandwidth = Optional.empty();

        @Option(
                names = "--mirrors",
                paramLabel = "N",
                description =
                        "The number of mirrors of a new replica (default: as many as its primary has).")
        private Optional<Integer> mirrors = Optional.empty();

        @Option(
                names = "--keep",
                paramLabel = "N",
                description = "The number of points that a new replica retains (default: 10).")
        private Optional<Integer> keep = Optional.empty();

        void apply(Session session, String name) {
            if (token.isPresent() && savedToken.isPresent()) {
                throw new StorageException(
                        ErrorCode.INVALID, "--save-token cannot be combined with --token-file");
            }
            if (authority.isPresent() && fingerprint.isPresent()) {
                throw new StorageException(
                        ErrorCode.INVALID, "--fingerprint cannot be combined with --ca-file");
            }
            change().apply(
                            session,
                            name,
                            savedToken.map(file ->
                                    RemoteToken.seal(name, TokenFile.read(file), session.tls())));
        }

        private RemoteChange change() {
            return new RemoteChange(
                    Optional.of(urls).filter(given -> !given.isEmpty()),
                    absolute(token),
                    fingerprint.map(PinnedAuthority::parse).or(() -> absolute(authority)),
                    absolute(masterKey),
                    bandwidth.map(ByteSize::bytes),
                    mirrors,
                    keep);
        }

        private static Optional<String> absolute(Optional<Path> file) {
            return file.map(path ->
                    path.toString().isEmpty() ? "" : path.toAbsolutePath().normalize().toString());
        }
    }

    @Command(
            name = "add",
            description =
                    "Adds a remote. A runner then replicates every group that it offers; 'remote list' shows whether that works.")
    void add(@Parameters(paramLabel = "NAME") String name, @Mixin Settings settings) {
        if (new ReplicationGroups(session).remote(name).isPresent()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "remote '" + name + "' exists: change it with 'ashlar remote set'");
        }
        settings.apply(session, name);
        session.print(new DoneReport("added", name));
    }

    @Command(name = "set", description = "Changes the given settings of a remote.")
    void set(@Parameters(paramLabel = "NAME") String name, @Mixin Settings settings) {
        if (new ReplicationGroups(session).remote(name).isEmpty()) {
            throw new StorageException(ErrorCode.NOT_FOUND, "there is no remote '" + name + "'");
        }
        settings.apply(session, name);
        session.print(new DoneReport("changed", name));
    }

    @Command(name = "list", description = "Lists the remotes, and whether a runner reaches them.")
    void list() {
        session.print(RemotesReport.of(session.ask(new Query.ListRemotes(), Answer.Remotes.class)));
    }

    @Command(
            name = "remove",
            description = "Removes a remote of which this cluster has no replicas.")
    void remove(@Parameters(paramLabel = "NAME") String name) {
        session.submit(new RemoveRemote(name), Answer.Done.class);
        session.print(new DoneReport("removed", name));
    }
}
