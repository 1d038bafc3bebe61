package io.ashlar.ops.agent;

import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Fields;
import io.ashlar.ops.authority.KeyFiles;
import io.ashlar.ops.authority.KeyReport;
import io.ashlar.ops.authority.TlsDirectory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a TLS directory follow the keys in its list of machines, and renews its certificate. New
 * keys start in an agent's memory, so that no copy of a directory has them. Thread-safe.
 */
final class KeySync {
    private static final Logger LOG = LoggerFactory.getLogger(KeySync.class);

    private final TlsDirectory directory;
    private final KeyFiles files;
    private final AgentClient agents;
    private final Map<String, KeyFiles.Key> spares = new ConcurrentHashMap<>();
    private volatile long followed;
    private volatile String problem = "";

    KeySync(TlsDirectory directory) {
        this.directory = directory;
        this.files = new KeyFiles(directory);
        this.agents = new AgentClient(directory.path());
    }

    synchronized void renewIfDue() {
        if (!directory.renewalDue(Instant.now())) {
            return;
        }
        if (directory.self().isMember()) {
            directory.renew(Instant.now());
            // This agent must present a new key before it reports it.
            var _ = TlsFiles.in(directory.path());
        } else {
            directory.install(
                    Fields.get(
                            agents.callAny(AgentClient.RENEW, Map.of()), TlsDirectory.CERTIFICATE),
                    Instant.now());
        }
        LOG.info("renewed the certificate");
    }

    /**
     * Follows the stored list. It needs no quorum. A failure is logged once, and is part of the
     * report.
     */
    synchronized void follow() {
        MachineList list = directory.machines();
        if (list.version() == followed) {
            return;
        }
        try {
            follow(list, directory.self());
            followed = list.version();
            problem = "";
        } catch (StorageException e) {
            if (!problem.equals(e.getMessage())) {
                LOG.warn("cannot follow a replacement of keys: {}", e.getMessage());
            }
            problem = String.valueOf(e.getMessage());
        }
    }

    /**
     * An announced key may be lost with its agent. That must not keep a machine from the current
     * ones.
     */
    private void follow(MachineList list, Machine self) {
        List<String> missing = new ArrayList<>();
        for (KeyState state : list.keys()) {
            if (sharedKeys(self).contains(state.name()) && !store(state, list, self)) {
                missing.add(state.name());
            }
        }
        if (!list.keys().isEmpty()) {
            directory.writeClientFiles();
            renewIfDue(); // first, because it may still need the key that is overwritten below
        }
        list.key(KeyState.nameOf(self))
                .ifPresent(own -> {
                    spare(own).ifPresent(files::writeNewMachineKey);
                    if (!own.next().map(files::hasNewMachineKey).orElse(true)) {
                        missing.add(own.name());
                    }
                });
        list.keys().stream()
                .filter(state -> spare(state).isPresent())
                .forEach(state -> spares.remove(state.name()));
        if (!missing.isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "no agent that answers has the new keys %s: repeat 'ashlar secret replace'"
                            .formatted(missing));
        }
    }

    private List<String> sharedKeys(Machine self) {
        return self.isMember() && !files.hasSealingScript()
                ? KeyState.SHARED
                : List.of(KeyState.CLUSTER_CA, KeyState.CLIENT_CA);
    }

    private Optional<KeyFiles.Key> spare(KeyState state) {
        return Optional.ofNullable(spares.get(state.name()))
                .filter(key -> state.accepted().contains(key.fingerprint()));
    }

    /**
     * Stores a shared key, and returns whether the directory has its current and its next value.
     */
    private boolean store(KeyState state, MachineList list, Machine self) {
        List<KeyFiles.Key> keys = new ArrayList<>(files.read(state.name(), self.role()));
        spare(state).ifPresent(keys::add);
        Predicate<String> known =
                fingerprint -> keys.stream().anyMatch(key -> key.fingerprint().equals(fingerprint));
        List<String> needed =
                Stream.concat(Stream.of(state.current()), state.next().stream()).toList();
        List<Machine> others = new ArrayList<>(list.members());
        others.remove(self);
        Collections.shuffle(others);
        while (!needed.stream().allMatch(known) && !others.isEmpty()) {
            Machine member = others.removeLast();
            try {
                keys.addAll(
                        KeyFiles.parse(
                                state.name(),
                                agents.call(member, AgentClient.KEYS, Map.of()),
                                self.role()));
            } catch (StorageException | IllegalArgumentException e) {
                LOG.debug("cannot get the keys of {}", member.name(), e);
            }
        }
        if (known.test(state.current())) {
            files.write(state, keys);
        }
        return needed.stream().allMatch(known);
    }

    /** Returns this machine's report. Only a member offers shared keys. */
    KeyReport report() {
        Machine self = directory.self();
        Map<String, String> offered = new HashMap<>();
        Stream.concat(
                        Stream.of(KeyState.nameOf(self)),
                        self.isMember() ? sharedKeys(self).stream() : Stream.of())
                .forEach(name ->
                        offered.put(
                                name,
                                spares.computeIfAbsent(name, KeyFiles::generate).fingerprint()));
        return new KeyReport(followed, problem, offered, Duration.ZERO);
    }
}
