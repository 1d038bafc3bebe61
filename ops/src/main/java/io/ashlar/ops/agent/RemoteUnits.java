package io.ashlar.ops.agent;

import io.ashlar.common.config.Machine;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Fields;
import io.ashlar.ops.systemd.Unit;
import io.ashlar.ops.systemd.UnitState;
import io.ashlar.ops.systemd.Units;
import java.util.List;
import java.util.Map;

/** Controls the units of a member through its agent. Only members may do that. */
public record RemoteUnits(AgentClient client, Machine member) implements Units {
    private static final String PATH = "/unit";
    private static final String CHECK = "/unit-check";

    /**
     * Adds the routes that pass these requests on to the agent's own machine. A unit with a mistake
     * in its configuration is not restarted, whoever asks.
     */
    public static void serve(Agent agent, Units local) {
        agent.route(
                CHECK,
                Machine.Role.MEMBER,
                (_, fields) -> Map.of("mistakes", String.join("\n", local.mistakes(unit(fields)))));
        agent.route(
                PATH,
                Machine.Role.MEMBER,
                (_, fields) -> {
                    Action action = Action.valueOf(Fields.get(fields, "action"));
                    List<String> refused =
                            action == Action.RESTART ? local.mistakes(unit(fields)) : List.of();
                    if (!refused.isEmpty()) {
                        throw new StorageException(ErrorCode.INVALID, String.join("; ", refused));
                    }
                    UnitState state = local.request(action, unit(fields));
                    return Map.of(
                            "state",
                            state.activeState(),
                            "invocation",
                            state.invocation(),
                            "enabled",
                            Boolean.toString(state.enabled()));
                });
    }

    @Override
    public UnitState request(Units.Action action, Unit unit) {
        Map<String, String> reply =
                client.call(member, PATH, Map.of("action", action.name(), "unit", unit.name()));
        return new UnitState(
                Fields.get(reply, "state"),
                reply.getOrDefault("invocation", ""),
                Boolean.parseBoolean(Fields.get(reply, "enabled")));
    }

    @Override
    public List<String> mistakes(Unit unit) {
        // A machine with 0.3.0 refuses the call, but its daemon already runs with that release.
        return StorageException.unless(
                        ErrorCode.WRONG_VERSION,
                        () -> client.call(member, CHECK, Map.of("unit", unit.name())))
                .map(reply -> reply.getOrDefault("mistakes", "").lines().toList())
                .orElse(List.of());
    }

    private static Unit unit(Map<String, String> fields) {
        return Unit.valueOf(Fields.get(fields, "unit"));
    }
}
