package io.ashlar.ops.agent;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.raft.PeerAddress;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.KeyReport;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cluster.LazyClient;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the list of machines and the cluster's addresses in a TLS directory current. Thread-safe.
 */
final class DirectorySync implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectorySync.class);

    private final TlsDirectory directory;
    private final KeySync keys;
    private final AgentClient agents;
    private final MetadataClient metadata;

    DirectorySync(TlsDirectory directory, KeySync keys, Supplier<MetadataClient> connect) {
        this.keys = keys;
        this.directory = directory;
        this.agents = new AgentClient(directory.path());
        this.metadata = new LazyClient(connect);
    }

    MetadataClient metadata() {
        return metadata;
    }

    void run() {
        if (directory.self().isMember()) {
            try {
                fromTables();
            } catch (StorageException e) {
                // The leader may have joined, or the CA been replaced, while this machine was off.
                fromMembers();
                throw e;
            } finally {
                keys.follow();
            }
        } else {
            KeyReport sent = askMember();
            keys.follow();
            if (!keys.report().equals(sent)) {
                var _ = askMember(); // a replacement waits for it
            }
        }
        directory.writeClientFiles();
    }

    /** Updates a host's list, and returns the report that it has sent with the request. */
    private KeyReport askMember() {
        KeyReport report = keys.report();
        directory.update(agents.callAny(AgentClient.STATE, report.fields()));
        return report;
    }

    void fromTables() {
        MachineList stored = directory.machines();
        MachineList list =
                Machines.read(metadata)
                        .list()
                        .filter(found ->
                                found.version() >= stored.version()
                                        && found.authority().equals(stored.authority()))
                        .orElseGet(this::restoreTables);
        directory.update(list, addresses(metadata, list));
    }

    /** Asks the other members first, because this one may have missed a removal. */
    private MachineList restoreTables() {
        fromMembers();
        Machines.publish(metadata, directory.path());
        return Machines.list(metadata);
    }

    private static ClusterAddresses addresses(MetadataClient cluster, MachineList list) {
        List<ServerRow> servers = cluster.listServers().servers();
        return new ClusterAddresses(
                cluster.peers().stream().sorted().map(PeerAddress::addressOf).toList(),
                servers.stream().map(ServerRow::nbdAddress).toList(),
                servers.stream()
                        .flatMap(server -> server.nvme().stream())
                        .map(NvmePort::address)
                        .toList(),
                list.members().stream().flatMap(member -> member.api().stream()).toList());
    }

    private void fromMembers() {
        Machine self = directory.self();
        for (Machine member : directory.machines().members()) {
            // An earlier reply may have shown that this member was removed.
            if (!member.equals(self) && directory.machines().members().contains(member)) {
                try {
                    Map<String, String> state = agents.call(member, AgentClient.STATE, Map.of());
                    // With the same list, its addresses may be older than those here.
                    if (TlsDirectory.machinesIn(state).version() > directory.machines().version()) {
                        directory.update(state);
                    }
                } catch (StorageException e) {
                    LOG.debug("cannot read the list of {}", member.name(), e);
                }
            }
        }
    }

    /** Returns the files as another machine may know them. */
    Map<String, String> stateFor(Machine machine) {
        return Map.of(
                MachineList.FILE,
                directory.machines().visibleTo(machine).text(),
                ClusterAddresses.FILE,
                ClusterAddresses.in(directory.path()).visibleTo(machine).text());
    }

    @Override
    public void close() {
        metadata.close();
    }
}
