package io.ashlar.ops.secret;

import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Fields;
import io.ashlar.ops.authority.KeyFiles;
import io.ashlar.ops.authority.KeyReport;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.machine.setup.GroupPeers;
import io.ashlar.ops.report.Warning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Takes the keys in the list of machines through the steps of {@link KeyState}. The agents create
 * and distribute the keys, so this sees only fingerprints. Each call starts with new keys, and also
 * retires those of an interrupted call, so it depends on no machine that took part in that one.
 */
public final class KeyReplacement {
    /**
     * The waits of a replacement.
     *
     * @param reload how long processes get to load the files that their agent has written
     * @param silence the time without a report after which a host counts as down
     * @param step the limit for all running machines to follow one step
     */
    public record Pace(Duration reload, Duration silence, Duration step) {
        public static final Pace DEFAULT =
                new Pace(Duration.ofSeconds(2), Duration.ofSeconds(30), Duration.ofMinutes(2));
    }

    private final ClusterAccess cluster;
    private final Pace pace;
    private final Consumer<String> progress;
    private final TlsDirectory directory;
    private final Map<String, Warning> missed = new TreeMap<>();

    /** Throws {@code INVALID} unless this process has a member's TLS directory. */
    public KeyReplacement(ClusterAccess cluster, Pace pace, Consumer<String> progress) {
        this.cluster = cluster;
        this.pace = pace;
        this.progress = progress;
        this.directory =
                cluster.tls()
                        .filter(files -> files.self().filter(Machine::isMember).isPresent())
                        .map(files -> new TlsDirectory(files.directory()))
                        .orElseThrow(() ->
                                StorageException.invalid(
                                        "run this command on a member of the built-in authority. With certificates of your own, see install/security.md#replace-a-secret"));
    }

    /**
     * Replaces keys of {@link KeyState#SHARED}, and returns a warning for each machine that was
     * down.
     */
    public List<Warning> replaceShared(List<String> names) {
        KeyProgress start = start();
        KeyFiles files = new KeyFiles(directory);
        List<KeyState.Change> changes = new ArrayList<>();
        for (String name : names) {
            for (Machine member : start.up()) {
                if (member.isMember() && !start.latest(member).spares().containsKey(name)) {
                    throw StorageException.invalid(
                            "the %s of member '%s' is a script, which only you can change: see install/security.md#replace-a-secret"
                                    .formatted(SealingKey.FILE, member.name()));
                }
            }
            String from =
                    files.read(name, Machine.Role.MEMBER).stream()
                            .findFirst()
                            .map(KeyFiles.Key::fingerprint)
                            .orElseThrow(() ->
                                    StorageException.invalid(
                                            "%s lacks the key '%s': run this command on another member"
                                                    .formatted(directory.path(), name)));
            changes.add(new KeyState.Change(name, from, spare(start, directory.self(), name)));
        }
        return run(changes, directory.self());
    }

    /**
     * Gives a running machine a new key pair, and returns a warning for each machine that was down.
     */
    public List<Warning> replaceMachineKey(String name) {
        KeyProgress start = start();
        Machine machine =
                start.list()
                        .named(name)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        "no machine '%s': see 'ashlar machine list'"
                                                .formatted(name)));
        requireUp(start, machine);
        String key = KeyState.nameOf(machine);
        return run(
                List.of(new KeyState.Change(key, machine.key(), spare(start, machine, key))),
                machine);
    }

    private static String spare(KeyProgress now, Machine owner, String name) {
        return Fields.get(now.latest(owner).spares(), name);
    }

    private KeyProgress start() {
        return await("to report", KeyProgress::unheard);
    }

    /** {@code creator} has the only copy of the new keys at first. */
    private List<Warning> run(List<KeyState.Change> changes, Machine creator) {
        for (KeyState.Step step : KeyState.Step.values()) {
            var _ =
                    Answers.submitWhenReady(
                            cluster, new Command.ReplaceKeys(step, changes), Answer.Done.class);
            long version = Machines.list(cluster).version();
            KeyProgress done =
                    await(
                            switch (step) {
                                case ANNOUNCE -> "to accept the new keys";
                                case SWITCH -> "to use the new keys";
                                case RETIRE -> "to refuse the old keys";
                            },
                            now -> now.behind(version));
            requireUp(done, creator);
            done.down().forEach(one -> missed.put(one.name(), missed(one)));
            new Polling().await(pace.reload, () -> false, loaded -> loaded);
        }
        return List.copyOf(missed.values());
    }

    private static void requireUp(KeyProgress now, Machine machine) {
        if (now.up().stream().noneMatch(one -> one.name().equals(machine.name()))) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the agent of machine '%s' does not answer: start it, and repeat this command"
                            .formatted(machine.name()));
        }
    }

    private static Warning missed(Machine machine) {
        return new Warning(
                "agent",
                machine.name(),
                "%s %s was down, and can open new connections only when its agent has fetched the new keys. If its agent then reaches no member, copy the files 'machines' and 'addresses' to it from a member's TLS directory"
                        .formatted(machine.role(), machine.name()));
    }

    private KeyProgress await(String what, Function<KeyProgress, List<Machine>> pending) {
        progress.accept("Waiting for all machines " + what);
        KeyProgress last =
                new Polling().await(pace.step, this::poll, now -> pending.apply(now).isEmpty());
        List<String> late =
                pending.apply(last).stream()
                        .map(one -> (one.name() + " " + last.latest(one).problem()).strip())
                        .toList();
        if (!late.isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the replacement is not finished, because machines have failed %s: %s. Correct that, and repeat this command"
                            .formatted(what, String.join("; ", late)));
        }
        return last;
    }

    /** Makes the members follow the list, and throws if the next step would be unsafe. */
    private KeyProgress poll() {
        MachineList list = Machines.list(cluster);
        Map<String, List<KeyReport>> reports = new HashMap<>();
        Map<String, String> failures =
                new AgentClient(directory.path())
                        .callAll(
                                list.members(),
                                AgentClient.KEY_REPORTS,
                                (_, reply) -> {
                                    synchronized (reports) {
                                        reply.forEach((name, text) ->
                                                reports.computeIfAbsent(
                                                                name, _ -> new ArrayList<>())
                                                        .add(KeyReport.of(Fields.decode(text))));
                                    }
                                });
        KeyProgress now = new KeyProgress(list, reports, failures, pace.silence);
        now.lockout(
                        directory.self(),
                        Machines.liveServers(cluster),
                        GroupPeers.read(cluster),
                        new KeyFiles(directory).trustsOutsideAuthority())
                .ifPresent(why -> {
                    throw new StorageException(
                            ErrorCode.IN_USE, "the keys cannot be replaced now, because " + why);
                });
        return now;
    }
}
