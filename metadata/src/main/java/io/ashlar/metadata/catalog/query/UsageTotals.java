package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.SpaceTotal;
import io.ashlar.metadata.catalog.rules.StorageQuotaRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.catalog.space.DeviceRoom;
import io.ashlar.metadata.catalog.space.SpaceUsers;
import io.ashlar.metadata.model.ClassUsage;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.PrefixUsage;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Adds up the space by device class and by prefix. */
final class UsageTotals {

    /** The most devices of a class whose users are named. Finding them reads all their mirrors. */
    private static final int MAX_SHORTAGES = 3;

    private final List<TokenRow> tokens;
    private final Map<String, SpaceTotal> prefixes = new HashMap<>();
    private final int[] lengths;
    private boolean empty = true;

    /** Starts the totals of a prefix, and of the longer prefixes that tokens have. */
    UsageTotals(TablesView tables, String selected) {
        tokens =
                tables.tokens().rows().stream()
                        .filter(token -> token.role() != Role.REPLICATION)
                        .toList();
        prefixes.put(selected, new SpaceTotal());
        tokens.stream()
                .map(TokenRow::prefix)
                .filter(prefix -> prefix.startsWith(selected))
                .forEach(prefix -> prefixes.put(prefix, new SpaceTotal()));
        lengths = prefixes.keySet().stream().mapToInt(String::length).distinct().toArray();
    }

    void add(VolumeSpace volume) {
        empty = false;
        String name = volume.row().name();
        for (int length : lengths) {
            SpaceTotal total =
                    length <= name.length() ? prefixes.get(name.substring(0, length)) : null;
            if (total != null) {
                total.add(volume);
            }
        }
    }

    boolean isEmpty() {
        return empty;
    }

    static String classOf(DeviceRow device) {
        return device.deviceClass().map(DeviceClass::name).orElse("");
    }

    /** Returns the totals of those devices that are online, sorted by class. */
    static List<ClassUsage> byClass(TablesView tables, LeaderView leader, List<DeviceRow> devices) {
        Map<DeviceId, ServerReport.DeviceSpace> spaces = leader.spaces();
        Map<String, List<DeviceId>> classes = new TreeMap<>();
        devices.stream()
                .filter(DeviceRow::online)
                .forEach(row ->
                        classes.computeIfAbsent(classOf(row), _ -> new ArrayList<>())
                                .add(row.id()));
        List<ClassUsage> totals = new ArrayList<>();
        classes.forEach((name, ids) -> {
            List<ServerReport.DeviceSpace> known =
                    ids.stream().flatMap(id -> Stream.ofNullable(spaces.get(id))).toList();
            totals.add(
                    new ClassUsage(
                            name,
                            ids.size(),
                            ids.size() - known.size(),
                            ids.stream().mapToLong(id -> Views.usage(tables, id).bytes()).sum(),
                            known.stream()
                                    .map(space ->
                                            new ClassUsage.Bytes(
                                                    space.usedBytes(), space.freeBytes()))
                                    .reduce((a, b) ->
                                            new ClassUsage.Bytes(
                                                    a.used() + b.used(), a.free() + b.free())),
                            shortages(tables, leader, ids)));
        });
        return totals;
    }

    private static List<String> shortages(
            TablesView tables, LeaderView leader, List<DeviceId> ids) {
        return DeviceRoom.all(leader).stream()
                .filter(device ->
                        (SpaceRule.exhausted(device.space()) || device.isFileSystemFull())
                                && ids.contains(device.id()))
                .sorted(
                        Comparator.comparingLong(DeviceRoom::freeBytes)
                                .thenComparing(DeviceRoom::id))
                .limit(MAX_SHORTAGES)
                .map(new SpaceUsers(tables, leader)::shortage)
                .toList();
    }

    /** Returns the totals of the added volumes, sorted by prefix. */
    List<PrefixUsage> byPrefix(long nowMillis) {
        return prefixes.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry ->
                        entry.getValue()
                                .usage(
                                        entry.getKey(),
                                        StorageQuotaRule.storedLimit(
                                                tokens, entry.getKey(), nowMillis)))
                .toList();
    }
}
