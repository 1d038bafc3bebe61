package io.ashlar.metadata.catalog.history;

import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.metadata.catalog.rules.MachineRule;
import io.ashlar.metadata.catalog.rules.SealedRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.JoinTokenRow;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.SecretTime;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records when an event has changed a secret. Sealing it with another key is no change. A store's
 * row has its own times.
 */
public final class SecretTimes {
    /** A shared key before its first replacement is announced, which only names it. */
    private static final String UNNAMED = "unnamed";

    private SecretTimes() {}

    /** Reads the state before an event, and returns what to run once it is applied. */
    public static Runnable watch(Tables tables, Event event, long atMillis) {
        Map<String, Object> before = values(tables, event);
        Optional<MachineList> earlier =
                event instanceof Event.MachinesChanged
                        ? MachineRule.list(tables)
                        : Optional.empty();
        return () -> {
            Map<String, Object> after = values(tables, event);
            if (before.equals(after)
                    || !tables.version().isAtLeast(ClusterVersion.V0_4_0)
                    || isCopy(tables, event)) {
                return;
            }
            Consumer<String> record =
                    name -> tables.put(Schema.SECRET_TIMES, name, new SecretTime(name, atMillis));
            before.keySet().stream()
                    .filter(name -> !after.containsKey(name))
                    .forEach(name -> tables.remove(Schema.SECRET_TIMES, name));
            after.keySet().stream()
                    .filter(name ->
                            !Objects.equals(after.get(name), before.get(name))
                                    && !UNNAMED.equals(before.get(name)))
                    .forEach(record);
            earlier.stream()
                    .flatMap(list -> list.members().stream())
                    .filter(member ->
                            MachineRule.list(tables)
                                    .flatMap(list -> list.withFingerprint(member.key()))
                                    .isEmpty())
                    .forEach(member -> record.accept(SecretTime.ofRemoval(member.name())));
        };
    }

    /** Whether a list was copied from a member, and may have keys of any age. */
    private static boolean isCopy(Tables tables, Event event) {
        return event instanceof Event.MachinesChanged e
                && e.expected() == 0
                && (e.list().version() > 1 || SealedRule.all(tables).findAny().isPresent());
    }

    /** Returns, by name, a value for each secret that the event can change. */
    private static Map<String, Object> values(Tables tables, Event event) {
        return switch (event) {
            case Event.Delegated e -> values(tables, e.change());
            case Event.Conditional e -> values(tables, e.change());

            case Event.ReceiverAdded e -> receiver(tables, e.row().name());
            case Event.ReceiverRemoved e -> receiver(tables, e.name());
            case Event.HostKeyChanged e -> sealed(tables, SealedSecret.Kind.HOST_KEY, e.host());
            case Event.RemoteChanged e -> sealed(tables, SealedSecret.Kind.REMOTE, e.name());
            case Event.MachinesChanged _ ->
                    MachineRule.list(tables).map(list -> keys(tables, list)).orElse(Map.of());
            case Event.JoinTokensChanged e ->
                    Stream.concat(e.added().stream(), e.removed().stream())
                            .filter(row ->
                                    tables.table(Schema.JOIN_TOKENS).get(row.hash()).isPresent())
                            .collect(
                                    Collectors.toMap(
                                            SecretTime::ofJoinToken,
                                            JoinTokenRow::hash,
                                            (first, _) -> first));
            default -> Map.of();
        };
    }

    private static Map<String, Object> sealed(Tables tables, SealedSecret.Kind kind, String name) {
        List<String> texts = SealedRule.texts(tables, kind, name);
        return texts.isEmpty() ? Map.of() : Map.of(kind.subject(name), texts.getFirst());
    }

    private static Map<String, Object> receiver(Tables tables, String name) {
        return tables.table(Schema.RECEIVERS)
                .get(name)
                .map(row ->
                        Map.<String, Object>of(SealedSecret.Kind.RECEIVER.subject(name), row.id()))
                .orElse(Map.of());
    }

    private static Map<String, Object> keys(Tables tables, MachineList list) {
        Map<String, Object> values = new HashMap<>();
        KeyState.SHARED.forEach(
                name -> values.put(name, list.key(name).map(KeyState::current).orElse(UNNAMED)));
        for (Machine machine : list.machines()) {
            values.put(KeyState.nameOf(machine), machine.key());
            values.putAll(
                    sealed(tables, SealedSecret.Kind.HOST_KEY, MachineNqn.of(machine.name())));
        }
        return values;
    }
}
