package io.ashlar.ops.agent;

import io.ashlar.common.config.Machine;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Fields;
import io.ashlar.ops.authority.KeyFiles;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cluster.Answers;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Enrols the machines that present a join token. Thread-safe. */
final class Joins {

    private static final Logger LOG = LoggerFactory.getLogger(Joins.class);

    /** Anyone can send a join, so this bounds the load that strangers put on the metadata group. */
    private static final int MAX_CONCURRENT = 16;

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT);
    private final TlsDirectory directory;
    private final DirectorySync sync;
    private final AgentClient agents;

    Joins(TlsDirectory directory, DirectorySync sync) {
        this.directory = directory;
        this.sync = sync;
        this.agents = new AgentClient(directory.path());
    }

    /** Returns the files for the new machine's directory. */
    Map<String, String> serve(PublicKey key, Map<String, String> request) {
        return limited(() -> enrol(key, request));
    }

    /**
     * The reply to an unusable token is empty. The enrolment then says why, or finishes an earlier
     * one.
     */
    Map<String, String> serveBeforeJoin(Agent.TokenRoute route, Map<String, String> request) {
        String hash = Sha256.ofText(Fields.get(request, "secret"));
        return limited(() -> {
            Answer.Machines known = Machines.read(sync.metadata());
            return known.tokens().stream()
                    .filter(token ->
                            token.hash().equals(hash)
                                    && token.usedBy().isEmpty()
                                    && !token.expired(known.nowMillis()))
                    .findAny()
                    .map(token -> route.serve(token.role(), request))
                    .orElse(Map.of());
        });
    }

    private Map<String, String> limited(Supplier<Map<String, String>> work) {
        if (!permits.tryAcquire()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "%d other machines are joining: try again".formatted(MAX_CONCURRENT));
        }
        try {
            return work.get();
        } finally {
            permits.release();
        }
    }

    private Map<String, String> enrol(PublicKey key, Map<String, String> request) {
        Machine machine = Machine.parse(Fields.get(request, "machine"));
        if (!machine.key().equals(Machine.fingerprint(key))) {
            throw new StorageException(ErrorCode.DENIED, "the request is signed with another key");
        }
        String hash = Sha256.ofText(Fields.get(request, "secret"));
        Optional<String> replaces =
                Optional.ofNullable(request.get("replaces")).filter(name -> !name.isEmpty());
        replaces.ifPresent(name -> checkDead(name, hash));
        var _ =
                Answers.submitWhenReady(
                        sync.metadata(),
                        new Command.EnrolMachine(hash, machine, replaces),
                        Answer.Done.class);
        LOG.info("{} {} has joined", machine.role(), machine.name());

        sync.fromTables();
        List<Machine> others = new ArrayList<>(directory.machines().members());
        others.removeAll(List.of(machine, directory.self()));
        agents.refresh(others)
                .forEach((name, why) ->
                        LOG.warn("member {} may not know {} yet: {}", name, machine.name(), why));

        Map<String, String> reply = new HashMap<>(sync.stateFor(machine));
        reply.putAll(new KeyFiles(directory).sharedWith(machine.role()));
        reply.put(
                TlsDirectory.CERTIFICATE,
                directory.issue(
                        machine,
                        key,
                        Fields.get(request, "names").lines().toList(),
                        Instant.now()));
        return reply;
    }

    /** Only an unused token causes a probe. The metadata leader checks the member's server. */
    private void checkDead(String name, String hash) {
        Answer.Machines known = Machines.read(sync.metadata());
        if (known.tokens().stream()
                        .anyMatch(token -> token.hash().equals(hash) && token.usedBy().isEmpty())
                && known.list()
                        .flatMap(list -> list.named(name))
                        .filter(Machine::isMember)
                        .filter(this::answers)
                        .isPresent()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "the agent of machine '%s' is alive: only a dead machine can be replaced"
                            .formatted(name));
        }
    }

    private boolean answers(Machine member) {
        try {
            var _ = agents.call(member, AgentClient.HELLO, Map.of());
            return true;
        } catch (StorageException e) {
            return e.code() != ErrorCode.UNAVAILABLE;
        }
    }
}
