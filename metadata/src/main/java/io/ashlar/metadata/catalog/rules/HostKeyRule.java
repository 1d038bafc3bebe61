package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HostKeyRow;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rules for the keys of NVMe hosts. A key opens all that is published to its host, and every
 * token that covers the key's prefix can read it. A host's volumes must therefore stay under that
 * prefix.
 */
public final class HostKeyRule {

    private static final String COUNT = "count";

    /** Sorts after every NQN. */
    private static final String LAST = "~";

    private HostKeyRule() {}

    public static Optional<HostKeyRow> find(TablesView tables, String host) {
        return tables.table(Schema.HOST_KEYS).get(host);
    }

    /** Returns the prefix that a token must cover to use a host's key; empty if there is no key. */
    public static String prefix(TablesView tables, String host) {
        return find(tables, host).map(HostKeyRow::prefix).orElse("");
    }

    /** Returns a number that grows with each change of a key. */
    public static long changes(TablesView tables) {
        return tables.table(Schema.HOST_KEY_CHANGES).get(COUNT).orElse(0L);
    }

    /** Stores or removes a host's row. */
    public static void set(Tables tables, String host, Optional<HostKeyRow> row) {
        Table<String, HostKeyRow> keys = tables.table(Schema.HOST_KEYS);
        row.ifPresentOrElse(next -> keys.put(host, next), () -> keys.remove(host));
        tables.put(Schema.HOST_KEY_CHANGES, COUNT, changes(tables) + 1);
    }

    /** Removes the keys of the machines that the next list lacks, or has replaced. */
    public static void removeOfFormerMachines(Tables tables, MachineList next) {
        Optional<MachineList> before = MachineRule.list(tables); // absent after an import
        for (HostKeyRow row : tables.table(Schema.HOST_KEYS).rows()) {
            MachineNqn.name(row.host())
                    .ifPresent(name -> {
                        // A machine that replaces its key pair keeps its NVMe key.
                        if (before.orElse(next)
                                .named(name)
                                .flatMap(machine -> next.withFingerprint(machine.key()))
                                .filter(machine -> machine.name().equals(name))
                                .isEmpty()) {
                            set(tables, row.host(), Optional.empty());
                        }
                    });
        }
    }

    /** Refuses the NQN of a machine that has not joined, or may not use these volumes. */
    public static void checkMachine(TablesView tables, String host, List<String> volumes) {
        MachineNqn.name(host)
                .ifPresent(name -> {
                    Machine machine =
                            MachineRule.list(tables)
                                    .flatMap(list -> list.named(name))
                                    .orElseThrow(() ->
                                            Refusal.notFound(
                                                    "no machine '" + name + "' has joined"));
                    if (!machine.isMember() && !volumes.stream().allMatch(machine::mayUse)) {
                        throw new Refusal(
                                ErrorCode.DENIED,
                                "only volumes that machine '%s' may use can be published to %s: see 'ashlar machine set'"
                                        .formatted(name, host));
                    }
                });
    }

    public static Answer list(TablesView tables, Query.ListHostKeys query) {
        int limit = Math.clamp(query.limit(), 1, Query.ListHostKeys.MAX_ROWS);
        List<HostKeyRow> rows =
                query.first().compareTo(LAST) > 0
                        ? List.of()
                        : tables
                                .table(Schema.HOST_KEYS)
                                .page(query.first(), LAST, limit + 1)
                                .stream()
                                .map(Map.Entry::getValue)
                                .toList();
        return new Answer.HostKeyList(
                rows.stream().limit(limit).toList(),
                rows.stream().skip(limit).findFirst().map(HostKeyRow::host),
                changes(tables));
    }

    /** Returns the names of the volumes that are published to a host, or whose snapshots are. */
    public static List<String> volumes(TablesView tables, String host) {
        return tables
                .table(Schema.PUBLISHED)
                .keys(HostSubsystem.first(host), HostSubsystem.last(host))
                .stream()
                .map(key -> Views.name(tables, key.volume()))
                .toList();
    }

    /** Refuses a key whose host has volumes outside its prefix, without naming them. */
    static Optional<Answer.Rejected> ofKey(TablesView tables, HostKeyRow key) {
        return volumes(tables, key.host()).stream().allMatch(name -> name.startsWith(key.prefix()))
                ? Optional.empty()
                : Optional.of(
                        new Answer.Rejected(
                                ErrorCode.DENIED,
                                "NVMe host %s has volumes outside the prefix '%s', so its key cannot have that prefix"
                                        .formatted(key.host(), key.prefix())));
    }

    /** Refuses the publication of a volume to a host whose key has another prefix. */
    static Optional<Answer.Rejected> ofPublications(
            TablesView tables, VolumeId volume, Publications next) {
        return outsidePrefix(tables, Views.name(tables, volume), Stream.of(next));
    }

    /** Refuses a name that would take a published volume out of the prefix of its host's key. */
    static Optional<Answer.Rejected> ofName(TablesView tables, VolumeId volume, String name) {
        return outsidePrefix(tables, name, publications(tables, volume));
    }

    /** Refuses a name that a machine to which the volume is published may not use. */
    public static void checkMachines(TablesView tables, VolumeId volume, String name) {
        publications(tables, volume)
                .flatMap(each -> each.hosts().stream())
                .map(Publication::node)
                .filter(host ->
                        MachineNqn.name(host)
                                .flatMap(machine ->
                                        MachineRule.list(tables)
                                                .flatMap(list -> list.named(machine)))
                                .isPresent())
                .forEach(host -> checkMachine(tables, host, List.of(name)));
    }

    private static Stream<Publications> publications(TablesView tables, VolumeId volume) {
        return Stream.concat(
                tables.volumes().get(volume).map(VolumeRow::publications).stream(),
                Views.snapshots(tables, volume).stream().map(SnapshotRow::publications));
    }

    private static Optional<Answer.Rejected> outsidePrefix(
            TablesView tables, String volume, Stream<Publications> publications) {
        return publications
                .flatMap(each -> each.hosts().stream())
                .map(Publication::node)
                .filter(host -> !volume.startsWith(prefix(tables, host)))
                .findFirst()
                .map(host ->
                        new Answer.Rejected(
                                ErrorCode.DENIED,
                                "NVMe host %s cannot have volume '%s', because its key has another prefix: see 'ashlar host-key list'"
                                        .formatted(host, volume)));
    }
}
