package io.ashlar.ops.apiclient.relay;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.CommandCodec;
import io.ashlar.metadata.codec.QueryCodec;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.backup.BackupHoldReport;
import io.ashlar.ops.backup.BackupsReport;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The paths and bodies of the routes that only the command line uses. They are not in the OpenAPI
 * file. Versions may differ between the two sides, so only add.
 */
public final class RelayMessages {
    public static final String COMMANDS = "/cli/v1/commands";
    public static final String QUERIES = "/cli/v1/queries";
    public static final String PEERS = "/cli/v1/peers";
    public static final String BACKUPS = "/cli/v1/backups";
    public static final String FIND_BACKUP = "/cli/v1/backups/find";

    private RelayMessages() {}

    /** A command or query in the metadata group's encoding. The answer is its encoded reply. */
    public record Encoded(String base64) {
        public static Encoded of(Command command) {
            return new Encoded(Base64.getEncoder().encodeToString(CommandCodec.toBytes(command)));
        }

        public static Encoded of(Query query) {
            return new Encoded(
                    Base64.getEncoder().encodeToString(QueryCodec.toBytes(new Ask.Of(query))));
        }
    }

    /** The metadata peers, as the API instance sees them. */
    public record Peers(List<Peer> peers) {
        public static Peers of(List<PeerState> states, Map<HostPort, String> versions) {
            return new Peers(
                    states.stream()
                            .map(peer ->
                                    new Peer(
                                            peer.address().toString(),
                                            peer.role().name(),
                                            peer.behind(),
                                            peer.says(),
                                            Optional.ofNullable(versions.get(peer.address()))))
                            .toList());
        }
    }

    /** A {@link PeerState} with the peer's version. */
    public record Peer(
            String address, String role, long behind, String says, Optional<String> version) {
        public PeerState state() {
            return new PeerState(
                    HostPort.parse(address), PeerState.Role.valueOf(role), behind, says);
        }
    }

    /** Selects the backups of one volume, or of all. */
    public record BackupSelection(String store, Optional<String> volume) {}

    /** Selects a volume's backup by name, or its newest. */
    public record BackupName(String store, String volume, Optional<String> name) {}

    /** What {@code backup list} prints. */
    public record BackupListing(
            BackupsReport listed, List<BackupHoldReport> holds, List<String> warnings) {}
}
