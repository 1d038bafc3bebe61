package io.ashlar.ops.api.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Precondition;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The cluster as one token may use it. Routes, and the command line after a login, run their
 * actions against this client.
 *
 * <p>It submits every command on behalf of the token. The metadata group checks the role, the
 * prefix and the quotas together with the change, and records the event for the audit log. The
 * group knows no token for a query, so this client checks the {@link Access} that a query needs,
 * and limits the answer to the token's prefix. Both refuse a request that they have no rule for.
 * {@link TenantFields} applies to the answers of both.
 */
public final class TokenClient implements ClusterAccess {

    /** The attempt at a job for which a client works. */
    public interface Attempt {
        OperationAttempt number();

        /** Throws if another attempt has started. */
        void beforeQuery();

        void beforeCommand();

        /** Asks the metadata group, and throws if the job was cancelled. */
        void confirmNotCancelled();
    }

    private final MetadataClient group;
    private final Optional<TlsFiles> tls;
    private final TokenRow token;
    private final Optional<RequestKey> key;
    private final Optional<Attempt> attempt;
    private final boolean filtered;
    private final TenantQueries tenant;
    private final TenantFields fields;

    /** A request repeats its query until the handover has happened, and gets one event. */
    private final Set<String> recordedHandovers = new HashSet<>();

    /** Wraps a client, which stays open when this one is closed. */
    public TokenClient(MetadataClient group, Optional<TlsFiles> tls, TokenRow token) {
        this(group, tls, token, Optional.empty(), Optional.empty(), true);
    }

    private TokenClient(
            MetadataClient group,
            Optional<TlsFiles> tls,
            TokenRow token,
            Optional<RequestKey> key,
            Optional<Attempt> attempt,
            boolean filtered) {
        this.group = group;
        this.tls = tls;
        this.token = token;
        this.key = key;
        this.attempt = attempt;
        this.filtered = filtered;
        this.tenant = new TenantQueries(token, group);
        this.fields = new TenantFields(token);
    }

    /** Returns a client on which each type of command takes effect at most once for this key. */
    TokenClient forRequest(Optional<RequestKey> request, Optional<Precondition> condition) {
        return new TokenClient(
                condition.map(wanted -> wanted.on(group)).orElse(group),
                tls,
                token,
                request,
                attempt,
                filtered);
    }

    /**
     * Returns an unfiltered client for a job, whose commands are refused once another attempt has
     * started.
     */
    public TokenClient forAttempt(Attempt current) {
        return new TokenClient(group, tls, token, Optional.empty(), Optional.of(current), false);
    }

    /**
     * Returns a client whose queries are neither checked nor filtered, for work that needs the
     * secrets of stores or hosts, or figures of the whole cluster. Its caller decides what the
     * token sees of them. Commands are still on behalf of the token.
     */
    public TokenClient unfiltered() {
        return new TokenClient(group, tls, token, key, attempt, false);
    }

    @Override
    public Answer submit(Command command) {
        Optional<RequestKey> commandKey =
                key.map(request -> {
                    String name = request.id() + command.getClass().getSimpleName();
                    return new RequestKey(
                            UUID.nameUUIDFromBytes(name.getBytes(UTF_8)), request.fingerprint());
                });
        attempt.ifPresent(Attempt::beforeCommand);
        Answer answer =
                group.submit(
                        new Command.OnBehalf(
                                token.id(), commandKey, attempt.map(Attempt::number), command));
        return filtered && !token.prefix().isEmpty() ? fields.hideIn(answer) : answer;
    }

    @Override
    public Answer ask(Query query) {
        attempt.ifPresent(Attempt::beforeQuery);
        if (!filtered) {
            return group.ask(query);
        }
        try {
            Access.of(query).check(token);
            if (query instanceof Query.WantHandover wanted) {
                recordHandover(Access.volume(token, wanted.volume()));
            }
            return token.prefix().isEmpty()
                    ? group.ask(query)
                    : fields.hideIn(tenant.answer(query));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.UNAVAILABLE) {
                throw e;
            }
            return new Answer.Rejected(e.code(), String.valueOf(e.getMessage()));
        }
    }

    /** A handover is not in the Raft log, so it needs a command for its event. */
    private void recordHandover(String volume) {
        if (!recordedHandovers.contains(volume)) {
            submit(
                    new Command.RecordRequest(
                            volume, "a handover of volume " + volume + " was requested"),
                    Answer.Done.class);
            recordedHandovers.add(volume);
        }
    }

    @Override
    public void checkNotCancelled() {
        attempt.ifPresent(Attempt::confirmNotCancelled);
    }

    @Override
    public boolean hasCommandLineOptions() {
        return false;
    }

    @Override
    public Optional<TlsFiles> tls() {
        return tls;
    }

    /** A metadata group that accepts a token knows every setting of a volume. */
    @Override
    public boolean mayIgnoreSettings() {
        return false;
    }

    @Override
    public void close() {}
}
