package io.ashlar.ops.api.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.cluster.Precondition;
import java.util.Optional;
import java.util.UUID;

/**
 * A metadata client that submits every command on behalf of one token. The metadata group then
 * checks the token's role, prefix and quota together with the change, and records an event.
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
    private final long token;
    private final Optional<RequestKey> key;
    private final Optional<Attempt> attempt;

    /** Wraps a client, which stays open when this one is closed. */
    public TokenClient(MetadataClient group, Optional<TlsFiles> tls, TokenRow token) {
        this(group, tls, token.id(), Optional.empty(), Optional.empty());
    }

    private TokenClient(
            MetadataClient group,
            Optional<TlsFiles> tls,
            long token,
            Optional<RequestKey> key,
            Optional<Attempt> attempt) {
        this.group = group;
        this.tls = tls;
        this.token = token;
        this.key = key;
        this.attempt = attempt;
    }

    /** Returns a client on which each type of command takes effect at most once for this key. */
    TokenClient forRequest(Optional<RequestKey> request, Optional<Precondition> condition) {
        return new TokenClient(
                condition.map(wanted -> wanted.on(group)).orElse(group),
                tls,
                token,
                request,
                attempt);
    }

    /** Returns a client for a job, whose commands are refused once another attempt has started. */
    public TokenClient forAttempt(Attempt current) {
        return new TokenClient(group, tls, token, Optional.empty(), Optional.of(current));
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
        return group.submit(
                new Command.OnBehalf(token, commandKey, attempt.map(Attempt::number), command));
    }

    @Override
    public Answer ask(Query query) {
        attempt.ifPresent(Attempt::beforeQuery);
        return group.ask(query);
    }

    @Override
    public void checkNotCancelled() {
        attempt.ifPresent(Attempt::confirmNotCancelled);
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
