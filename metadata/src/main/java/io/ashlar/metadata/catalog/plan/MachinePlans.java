package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.CertificateExpiry;
import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.CertificateRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.MachineRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SealedRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.CertificateRow;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.JoinTokenRow;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableView;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Validates the changes of machines and join tokens, and the daemons' reports of certificates. */
final class MachinePlans {
    private static final Duration MAX_VALIDITY = Duration.ofDays(30);
    private static final int MAX_TOKENS = 1000;

    /** How long an expired token is kept, so that a late join learns why it is refused. */
    private static final Duration KEPT = Duration.ofDays(7);

    /** The most obsolete tokens that one event deletes. */
    private static final int MAX_DELETED = 16;

    private MachinePlans() {}

    static Plan restore(TablesView tables, Command.RestoreMachines c) {
        if (MachineRule.list(tables)
                .filter(list -> !list.authority().equals(c.list().authority()))
                .isPresent()) {
            throw new Refusal(
                    ErrorCode.WRONG_CLUSTER,
                    "the cluster already has another built-in authority: join it with a token");
        }
        return c.list().version() <= MachineRule.version(tables)
                ? Plan.DONE
                : change(
                        tables,
                        c.list(),
                        Optional.empty(),
                        "the list of machines was copied from a member");
    }

    static Plan createToken(TablesView tables, long now, Command.CreateJoinToken c) {
        var _ = list(tables);
        if (!c.validity().isPositive() || c.validity().compareTo(MAX_VALIDITY) > 0) {
            throw Refusal.invalid(
                    "a join token must expire in the future, within %s days"
                            .formatted(MAX_VALIDITY.toDays()));
        }
        if (tables.table(Schema.JOIN_TOKENS).get(c.hash()).isPresent()) {
            return Plan.DONE;
        }
        List<JoinTokenRow> all = tables.table(Schema.JOIN_TOKENS).rows();
        boolean full = all.size() >= MAX_TOKENS;
        List<JoinTokenRow> obsolete =
                all.stream()
                        .filter(row -> row.expired(full ? now : now - KEPT.toMillis()))
                        .limit(MAX_DELETED)
                        .toList();
        if (full && obsolete.isEmpty()) {
            throw Refusal.invalid(
                    "a cluster has at most %s join tokens that have not expired: revoke one first"
                            .formatted(MAX_TOKENS));
        }
        JoinTokenRow row =
                valid(() ->
                        new JoinTokenRow(
                                c.hash(),
                                c.role(),
                                c.volumes(),
                                now + c.validity().toMillis(),
                                Optional.empty()));
        return new Plan.Proposed(
                new Event.JoinTokensChanged(
                        Optional.of(row),
                        obsolete,
                        "join token %s was created for a %s".formatted(row.id(), row.role())));
    }

    static Plan revokeToken(TablesView tables, Command.RevokeJoinToken c) {
        JoinTokenRow token =
                tables.table(Schema.JOIN_TOKENS).rows().stream()
                        .filter(row -> row.id().equalsIgnoreCase(c.id()))
                        .findFirst()
                        .orElseThrow(() ->
                                Refusal.notFound(
                                        "no join token has this id: see 'ashlar machine tokens'"));
        if (token.usedBy().isPresent()) {
            throw Refusal.inUse(
                    "the token was already used: revoke its machine with 'ashlar machine remove %s'"
                            .formatted(token.usedBy().get().name()));
        }
        return new Plan.Proposed(
                new Event.JoinTokensChanged(
                        Optional.empty(),
                        List.of(token),
                        "join token %s was revoked".formatted(token.id())));
    }

    static Plan enrol(TablesView tables, long now, Command.EnrolMachine c) {
        MachineList list = list(tables);
        Optional<Machine> before = list.withFingerprint(c.machine().key());
        JoinTokenRow token = usableToken(tables, now, c, before.isPresent());
        boolean repeated = token.usedBy().isPresent();
        Machine machine =
                valid(() ->
                        c.machine()
                                .withVolumes(
                                        repeated
                                                ? before.orElseThrow().volumes()
                                                : token.volumes()));
        if (repeated && before.equals(Optional.of(machine))) {
            return Plan.DONE;
        }
        String text =
                "%s %s joined with token %s".formatted(machine.role(), machine.name(), token.id());
        String leaving = "";
        if (before.isPresent()) {
            leaving = before.get().name();
            if (!leaving.equals(machine.name()) || before.get().role() != machine.role()) {
                throw Refusal.alreadyExists(
                        "this machine has already joined, as %s '%s'"
                                .formatted(before.get().role(), leaving));
            }
        } else if (c.replaces().isPresent()) {
            leaving = c.replaces().get();
            checkReplacement(tables, named(list, leaving), machine);
            text += ", and replaced " + leaving;
        }
        if (!leaving.equals(machine.name()) && list.named(machine.name()).isPresent()) {
            throw Refusal.alreadyExists(
                    "the cluster already has a machine '%s': choose another name, or replace or remove that machine"
                            .formatted(machine.name()));
        }
        MachineList next = list.replacing(leaving, List.of(machine));
        if (next.machines().size() > MachineList.MAX_MACHINES) {
            throw Refusal.invalid(
                    "a cluster has at most %s machines".formatted(MachineList.MAX_MACHINES));
        }
        return change(
                tables,
                next,
                Optional.of(
                        new JoinTokenRow(
                                token.hash(),
                                token.role(),
                                token.volumes(),
                                token.expiresAtMillis(),
                                Optional.of(machine))),
                text);
    }

    /** A used token stays usable for the machine that used it, while that machine is listed. */
    private static JoinTokenRow usableToken(
            TablesView tables, long now, Command.EnrolMachine c, boolean listed) {
        JoinTokenRow token =
                tables.table(Schema.JOIN_TOKENS)
                        .get(c.hash())
                        .orElseThrow(() ->
                                badToken(
                                        "was revoked, or is too old for the cluster to remember it"));
        if (token.usedBy().isPresent()) {
            if (!listed || !token.usedBy().get().key().equals(c.machine().key())) {
                throw badToken(
                        "was already used by machine '%s'".formatted(token.usedBy().get().name()));
            }
        } else if (token.expired(now)) {
            throw badToken("has expired");
        }
        if (token.role() != c.machine().role()) {
            throw badToken("is for a " + token.role());
        }
        return token;
    }

    private static Refusal badToken(String why) {
        return new Refusal(
                ErrorCode.DENIED,
                "the token %s: create another with 'ashlar machine token' on a member"
                        .formatted(why));
    }

    private static void checkReplacement(TablesView tables, Machine old, Machine machine) {
        if (!old.isMember() || !machine.isMember()) {
            throw Refusal.invalid(
                    "only a member can replace a member; remove a host with 'ashlar machine remove'");
        }
        if (tables.servers().rows().stream()
                .anyMatch(server -> server.id().name().equals(old.name()) && server.alive())) {
            throw Refusal.inUse(
                    "the server of machine '%s' is alive: only a dead machine can be replaced"
                            .formatted(old.name()));
        }
    }

    static Plan setVolumes(TablesView tables, Command.SetHostVolumes c) {
        MachineList list = list(tables);
        Machine before = named(list, c.name());
        Machine host = valid(() -> before.withVolumes(c.volumes()));
        return host.equals(before)
                ? Plan.DONE
                : change(
                        tables,
                        list.replacing(c.name(), List.of(host)),
                        Optional.empty(),
                        "host %s may now use the volumes %s".formatted(c.name(), c.volumes()));
    }

    static Plan remove(TablesView tables, Command.RemoveMachine c) {
        MachineList list = list(tables);
        Machine machine = named(list, c.name());
        if (list.members().equals(List.of(machine))) {
            throw Refusal.inUse("'%s' is the last member of the cluster".formatted(c.name()));
        }
        return change(
                tables,
                list.replacing(c.name(), List.of()),
                Optional.empty(),
                "%s %s was removed".formatted(machine.role(), c.name()));
    }

    static Plan replaceKeys(TablesView tables, Command.ReplaceKeys c) {
        MachineList list = list(tables);
        List<KeyState> states =
                c.changes().stream()
                        .map(change -> valid(() -> after(list, c.step(), change)))
                        .toList();
        if (list.keys().containsAll(states)) {
            return Plan.DONE;
        }
        String step =
                switch (c.step()) {
                    case ANNOUNCE -> "new keys were announced";
                    case SWITCH -> "the new keys are in use";
                    case RETIRE -> "the replaced keys were retired";
                };
        return change(
                tables,
                list.withKeys(states),
                Optional.empty(),
                step
                        + ": "
                        + states.stream().map(KeyState::name).collect(Collectors.joining(", ")));
    }

    private static KeyState after(MachineList list, KeyState.Step step, KeyState.Change change) {
        String name = change.name();
        Optional<Machine> owner =
                list.machines().stream()
                        .filter(one -> KeyState.nameOf(one).equals(name))
                        .findFirst();
        if (owner.isEmpty() && !KeyState.SHARED.contains(name)) {
            throw Refusal.notFound("the cluster has no key '%s'".formatted(name));
        }
        if (list.withFingerprint(change.to())
                .filter(one -> !owner.equals(Optional.of(one)))
                .isPresent()) {
            throw Refusal.alreadyExists("another machine has the new key");
        }
        return list.key(name)
                .orElseGet(() -> KeyState.of(name, owner.map(Machine::key).orElse(change.from())))
                .after(step, change.to())
                .orElseThrow(() ->
                        Refusal.conflict(
                                "another command is replacing the key '%s'".formatted(name)));
    }

    static Plan reseal(TablesView tables, Command.Reseal c) {
        Function<List<SealedSecret>, List<String>> shape =
                all -> all.stream().map(one -> one.subject() + " " + one.texts().size()).toList();
        if (!shape.apply(c.expected()).equals(shape.apply(c.next()))
                || c.next().stream()
                        .anyMatch(one -> one.texts().isEmpty() || one.texts().contains(""))) {
            throw Refusal.invalid("each sealed value needs one replacement");
        }
        if (SealedRule.areStored(tables, c.next())) {
            return Plan.DONE;
        }
        if (!SealedRule.areStored(tables, c.expected())) {
            throw Refusal.conflict("a secret has changed meanwhile");
        }
        return new Plan.Proposed(new Event.SecretsResealed(c.expected(), c.next()));
    }

    private static Plan change(
            TablesView tables, MachineList next, Optional<JoinTokenRow> token, String text) {
        return new Plan.Proposed(
                new Event.MachinesChanged(MachineRule.version(tables), next, token, text));
    }

    private static MachineList list(TablesView tables) {
        return MachineRule.list(tables)
                .orElseThrow(() -> Refusal.notFound(Answer.Machines.NO_LIST));
    }

    private static Machine named(MachineList list, String name) {
        return list.named(name)
                .orElseThrow(() ->
                        Refusal.notFound(
                                "no machine '%s': see 'ashlar machine list'".formatted(name)));
    }

    private static <T> T valid(Supplier<T> row) {
        try {
            return row.get();
        } catch (IllegalArgumentException e) {
            throw Refusal.invalid(String.valueOf(e.getMessage()));
        }
    }

    /** While no certificate expires soon, nothing is logged. */
    static Plan reportCertificates(
            TablesView tables, LeaderView leader, Command.ReportCertificates c) {
        long now = leader.clockMillis();
        List<CertificateExpiry> due =
                c.certificates().stream().filter(one -> one.due(now)).toList();
        TableView<String, CertificateRow> rows = tables.table(Schema.CERTIFICATES);
        if (due.isEmpty() && rows.get(c.daemon().key()).isEmpty()) {
            return Plan.DONE;
        }
        List<DaemonName> obsolete =
                rows.rows().stream()
                        .filter(row -> !CertificateRule.applies(tables, leader, row))
                        .map(CertificateRow::daemon)
                        .toList();
        return new Plan.Proposed(
                new Event.CertificatesReported(new CertificateRow(c.daemon(), due, now), obsolete));
    }
}
