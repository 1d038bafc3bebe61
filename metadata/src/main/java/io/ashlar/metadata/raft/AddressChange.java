package io.ashlar.metadata.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.raft.storage.KnownCommits;
import io.ashlar.metadata.raft.storage.LogFile;
import io.ashlar.metadata.raft.storage.LogFiles;
import io.ashlar.metadata.raft.storage.StagedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Changes the addresses of the group's peers in the directory of one stopped peer. A peer's Raft id
 * is derived from its address, so this rewrites every configuration entry in the log, the recorded
 * vote and the {@link KnownCommits}. Terms and indexes are unchanged. Once the same change has been
 * made in every peer's directory, the peers restart as the same group in the same state.
 */
public final class AddressChange {

    private static final Pattern VOTE = Pattern.compile("(?m)^votedFor=(\\w+)$");

    private final Path directory;
    private final Path current;
    private final LogFiles log;
    private final StagedFiles staged;
    private final Map<HostPort, HostPort> moves = new HashMap<>();

    private AddressChange(Path directory, Disk disk) {
        this.directory = directory;
        this.current = PeerDirectory.log(directory).resolve("current");
        this.log = new LogFiles(PeerDirectory.log(directory), disk);
        this.staged = new StagedFiles(directory, disk);
    }

    /**
     * Changes a directory atomically. Repeating the call has no further effect.
     *
     * @param to every member with its new address
     * @param from every member with its old address; if empty, the list stored in the directory is
     *     used
     * @return the peer that owns the directory, with its new address
     * @throws StorageException {@code NOT_FOUND} if the directory has no log, {@code IN_USE} if the
     *     peer is running, {@code INVALID} if the lists do not match the group, {@code IO} or
     *     {@code CORRUPT}
     */
    public static PeerAddress apply(
            Path directory, List<PeerAddress> to, Optional<List<PeerAddress>> from) {
        return apply(directory, to, from, Disk.REAL);
    }

    static PeerAddress apply(
            Path directory, List<PeerAddress> to, Optional<List<PeerAddress>> from, Disk disk) {
        try (PeerDirectory left = PeerDirectory.openExisting(directory)) {
            PeerConfig moved = config(left.owner().id(), to, directory);
            AddressChange change = new AddressChange(directory, disk);
            change.log.check(left.mayBeTorn());
            change.apply(left.owner(), moved, from.orElse(left.owner().peers()));
            return moved.self();
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot change the addresses in %s: %s; run the command again"
                            .formatted(directory, Reason.of(e)),
                    e);
        }
    }

    private static PeerConfig config(String id, List<PeerAddress> peers, Path directory) {
        try {
            return PeerConfig.of(id, PeerAddress.format(peers), directory);
        } catch (IllegalArgumentException e) {
            throw new StorageException(ErrorCode.INVALID, String.valueOf(e.getMessage()), e);
        }
    }

    private void apply(PeerConfig owner, PeerConfig moved, List<PeerAddress> from)
            throws IOException {
        List<HostPort> members = members(owner);
        List<HostPort> wanted = moved.peers().stream().map(PeerAddress::address).toList();
        if (Set.copyOf(owner.peers()).equals(Set.copyOf(moved.peers()))
                && wanted.containsAll(members)) {
            return;
        }
        for (PeerAddress old : from) {
            moved.peers().stream()
                    .filter(peer -> peer.id().equals(old.id()))
                    .forEach(peer -> moves.put(old.address(), peer.address()));
        }
        List<HostPort> after = members.stream().map(this::moved).toList();
        if (!wanted.containsAll(after)
                || Set.copyOf(after).size() < after.size()
                || !moved(owner.self().address()).equals(moved.self().address())) {
            throw StorageException.invalid(
                    "the group in %s has members at %s, and this directory is %s; the old addresses were taken from %s. Name every member, lost ones too, in --peers, and with its old address in --from"
                            .formatted(directory, members, owner.self(), PeerAddress.format(from)));
        }
        stage(moved);
        staged.commit();
    }

    /** Returns the members in the configuration with which Ratis would start. */
    private List<HostPort> members(PeerConfig owner) throws IOException {
        List<LogEntryProto> configurations = new ArrayList<>();
        storedConfiguration().ifPresent(configurations::add);
        for (LogFile.Name name : log.names()) {
            LogFile.read(name).entries().stream()
                    .filter(LogEntryProto::hasConfigurationEntry)
                    .forEach(configurations::add);
        }
        return configurations.stream()
                .max(Comparator.comparingLong(LogEntryProto::getIndex))
                .map(entry ->
                        entry.getConfigurationEntry().getPeersList().stream()
                                .map(peer -> HostPort.parse(peer.getAddress())))
                .orElseGet(() -> owner.peers().stream().map(PeerAddress::address))
                .toList();
    }

    private Optional<LogEntryProto> storedConfiguration() throws IOException {
        Path file = current.resolve(SurvivingPeer.CONFIGURATION);
        return Files.notExists(file)
                ? Optional.empty()
                : Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)));
    }

    private void stage(PeerConfig moved) throws IOException {
        for (LogFile.Name name : log.names()) {
            List<LogEntryProto> entries = LogFile.read(name).entries();
            if (entries.stream().anyMatch(LogEntryProto::hasConfigurationEntry)) {
                staged.put(
                        name.path(), LogFile.bytesOf(entries.stream().map(this::moved).toList()));
            }
        }
        Optional<LogEntryProto> stored = storedConfiguration();
        if (stored.isPresent()) {
            staged.put(
                    current.resolve(SurvivingPeer.CONFIGURATION),
                    moved(stored.get()).toByteArray());
        }
        Path vote = current.resolve(SurvivingPeer.TERM_AND_VOTE);
        if (Files.exists(vote)) {
            put(
                    vote,
                    VOTE.matcher(Files.readString(vote))
                            .replaceAll(line -> "votedFor=" + movedId(line.group(1))));
        }
        put(directory.resolve(KnownCommits.FILE), new KnownCommits(directory).text(this::movedId));
        put(directory.resolve(PeerDirectory.PEER), PeerDirectory.text(moved));
    }

    private void put(Path file, String text) throws IOException {
        staged.put(file, text.getBytes(UTF_8));
    }

    private LogEntryProto moved(LogEntryProto entry) {
        if (!entry.hasConfigurationEntry()) {
            return entry;
        }
        RaftConfigurationProto old = entry.getConfigurationEntry();
        return entry.toBuilder()
                .setConfigurationEntry(
                        old.toBuilder()
                                .clearPeers()
                                .addAllPeers(moved(old.getPeersList()))
                                .clearOldPeers()
                                .addAllOldPeers(moved(old.getOldPeersList())))
                .build();
    }

    /**
     * Returns the peers with their new addresses. Duplicates are dropped, because a former member's
     * address may now belong to another member.
     */
    private List<RaftPeerProto> moved(List<RaftPeerProto> peers) {
        return peers.stream()
                .map(peer -> moved(HostPort.parse(peer.getAddress())))
                .distinct()
                .map(address -> Group.peer(address).getRaftPeerProto())
                .toList();
    }

    private HostPort moved(HostPort address) {
        return moves.getOrDefault(address, address);
    }

    private String movedId(String id) {
        return moves.keySet().stream()
                .filter(old -> Group.peerId(old).toString().equals(id))
                .map(old -> Group.peerId(moved(old)).toString())
                .findFirst()
                .orElse(id);
    }
}
