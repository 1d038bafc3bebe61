package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MirrorStates;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashSet;
import java.util.Set;

/**
 * Computes the condition of volumes from one state of the tables and of the leader's observations.
 * Not thread-safe.
 */
public final class Health {
    final TablesView tables;
    final LeaderView leader;
    final Set<String> peersDown;
    final MirrorStates states;
    final Machines machines;
    final Parents parents;
    final Keys keys;
    final LostBlocks lost;
    final FreeSpace space;
    private final Set<VolumeId> withUnreadableBlock = new HashSet<>();

    /**
     * Reads the state of the servers and devices.
     *
     * @param peersDown the metadata peers that do not answer the leader, as {@code id@host:port}
     */
    public Health(TablesView tables, LeaderView leader, Set<String> peersDown) {
        this.tables = tables;
        this.leader = leader;
        this.peersDown = peersDown;
        this.states = new MirrorStates(tables, leader);
        this.machines = new Machines(tables, states.availability(), leader.peers(), peersDown);
        this.lost = new LostBlocks(tables, states);
        this.parents = new Parents(tables, states, machines, lost);
        this.keys = new Keys(leader.reports(), machines);
        this.space = new FreeSpace(tables, leader);
        leader.loads()
                .flatMap(load -> load.unreadable().stream())
                .forEach(range -> withUnreadableBlock.add(range.volume()));
    }

    /** Returns the condition of a volume. */
    public VolumeCondition of(VolumeRow volume) {
        return new Examination(this, volume).run();
    }

    /** Returns the conditions of those of these volumes that exist. */
    public Answer of(Query.ShowConditions query) {
        if (query.volumes().size() > VolumePages.PAGE) {
            throw Refusal.invalid(
                    "at most " + VolumePages.PAGE + " volumes can be examined at once");
        }
        return new Answer.Conditions(
                query.volumes().stream()
                        .flatMap(id -> tables.volumes().get(id).stream())
                        .map(this::of)
                        .map(condition -> condition.forLevel(query.level()))
                        .toList());
    }

    /** Returns the devices whose mirrors are unreachable. */
    public Set<DeviceId> missingDevices() {
        return states.missing();
    }

    boolean hasUnreadableBlock(VolumeId volume) {
        return withUnreadableBlock.contains(volume);
    }
}
