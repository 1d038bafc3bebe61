package io.ashlar.ops.authority;

import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.cluster.Answers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The requests to the metadata group about machines and join tokens. */
public final class Machines {

    private Machines() {}

    /** Reads the machines and the join tokens. */
    public static Answer.Machines read(MetadataClient metadata) {
        return metadata.ask(new Query.ListMachines(), Answer.Machines.class);
    }

    /** Reads the list, or throws {@code NOT_FOUND}. */
    public static MachineList list(MetadataClient metadata) {
        return read(metadata)
                .list()
                .orElseThrow(
                        () -> new StorageException(ErrorCode.NOT_FOUND, Answer.Machines.NO_LIST));
    }

    /** Copies a member's list to the tables, if they have none or an older one. */
    public static void publish(MetadataClient metadata, Path directory) {
        submit(metadata, new Command.RestoreMachines(new TlsDirectory(directory).machines()));
    }

    /** Creates a join token. It prefers to name members whose servers are alive. */
    public static JoinToken createToken(
            MetadataClient metadata, Machine.Role role, List<String> volumes, Duration validity) {
        MachineList list = list(metadata);
        Set<String> alive = liveServers(metadata);
        JoinToken token =
                JoinToken.generate(
                        role,
                        list.authority(),
                        list.members().stream()
                                .sorted(
                                        Comparator.comparing(
                                                member -> !alive.contains(member.name())))
                                .toList());
        submit(
                metadata,
                new Command.CreateJoinToken(
                        Sha256.ofText(token.secret()), role, volumes, validity));
        return token;
    }

    /** Returns the names of the servers that are alive. */
    public static Set<String> liveServers(MetadataClient metadata) {
        return metadata.listServers().servers().stream()
                .filter(ServerRow::alive)
                .map(server -> server.id().name())
                .collect(Collectors.toSet());
    }

    /** Revokes a machine. Its server and its metadata peer stay in the tables. */
    public static void remove(MetadataClient metadata, String name) {
        submit(metadata, new Command.RemoveMachine(name));
    }

    private static void submit(MetadataClient metadata, Command command) {
        var _ = Answers.submitWhenReady(metadata, command, Answer.Done.class);
    }
}
