package io.ashlar.ops.api.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.EventHistory;
import io.ashlar.ops.cluster.Precondition;
import io.ashlar.ops.machine.CapacityReport;
import io.ashlar.ops.machine.ClusterCapacity;
import io.ashlar.ops.replication.OpenPoints;
import io.ashlar.ops.replication.RemoteCluster;
import io.ashlar.ops.replication.ServedCluster;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * The cluster as one token may use it. Routes, and the command line after a login, run their
 * actions against this client.
 *
 * <p>It submits every command on behalf of the token. The metadata group checks the role, the
 * prefix and the quotas together with the change, and records the event for the audit log. The
 * group knows no token for a query, so this client checks the {@link Access} that a query needs,
 * and limits the answer to the token's prefix. Both refuse a request that they have no rule for.
 * {@link TenantFields} applies to the answers of both.
 *
 * <p>A route has no other way to the metadata group. What a token may learn from rows that it may
 * not read, such as the free capacity, is a method of this class. Only a running job reads without
 * a filter, because it copies data.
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

    /**
     * A part of the event log.
     *
     * @param rows the events that the token may see
     * @param read the number of events that were read, including the hidden ones
     * @param next the number after the last of those
     */
    public record Events(List<NewsRow> rows, int read, long next) {}

    private final MetadataClient group;
    private final Optional<TlsFiles> tls;
    private final TokenRow token;
    private final String source;
    private final Optional<RequestKey> key;
    private final Optional<Attempt> attempt;
    private final boolean filtered;
    private final TenantQueries tenant;
    private final TenantFields fields;

    /** A request repeats its query until the handover has happened, and gets one event. */
    private final Set<String> recordedHandovers = new HashSet<>();

    /**
     * Wraps a client, which stays open when this one is closed. {@code source} is the address of
     * the token's holder.
     */
    public TokenClient(
            MetadataClient group, Optional<TlsFiles> tls, TokenRow token, String source) {
        this(group, tls, token, source, Optional.empty(), Optional.empty(), true);
    }

    private TokenClient(
            MetadataClient group,
            Optional<TlsFiles> tls,
            TokenRow token,
            String source,
            Optional<RequestKey> key,
            Optional<Attempt> attempt,
            boolean filtered) {
        this.group = group;
        this.tls = tls;
        this.token = token;
        this.source = source;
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
                source,
                request,
                attempt,
                filtered);
    }

    /**
     * Returns an unfiltered client for a job, whose commands are refused once another attempt has
     * started.
     */
    public TokenClient forAttempt(Attempt current) {
        return new TokenClient(
                group, tls, token, source, Optional.empty(), Optional.of(current), false);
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
                                token.id(),
                                commandKey,
                                attempt.map(Attempt::number),
                                command,
                                source));
        return filtered && !token.prefix().isEmpty() ? fields.hideIn(answer) : answer;
    }

    @Override
    public Answer ask(Query query) {
        return ask(query, Access::of);
    }

    /** Runs a query whose whole answer is sent to the token's holder. */
    public Answer relay(Query query) {
        return ask(query, Access::ofRelayed);
    }

    private Answer ask(Query query, Function<Query, Access> needed) {
        attempt.ifPresent(Attempt::beforeQuery);
        if (!filtered) {
            return group.ask(query);
        }
        try {
            needed.apply(query).check(token);
            if (query instanceof Query.WantHandover wanted) {
                recordHandover(Access.volume(token, wanted.volume()));
            }
            if (query instanceof Query.ListTokens) {
                return ownToken(group.ask(query, Answer.Tokens.class));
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

    private Answer ownToken(Answer.Tokens all) {
        int index = all.tokens().indexOf(token);
        return index < 0
                ? new Answer.Rejected(ErrorCode.DENIED, "the token was revoked")
                : new Answer.Tokens(
                        List.of(token), List.of(all.usage().get(index)), all.nowMillis());
    }

    /** Reads up to {@code count} events of the event log, or with -1 only where it ends. */
    public Events events(long from, int count) {
        return visible(group.ask(new Query.ReadNews(from, count), Answer.News.class));
    }

    /** Like {@link #events}, but includes the important events that the log has dropped. */
    public Events eventHistory(long from, int count) {
        return visible(EventHistory.read(group, from, count));
    }

    private Events visible(Answer.News page) {
        Access.READ.check(token);
        return new Events(
                page.rows().stream()
                        .flatMap(row -> EventVisibility.of(row, token).stream())
                        .toList(),
                page.rows().size(),
                page.next());
    }

    /** Returns the capacity of all devices, which every tenant may know. */
    public ClusterCapacity capacity() {
        Access.READ.check(token);
        return ClusterCapacity.of(group.serverDetails());
    }

    /** Returns the space of the volumes with a prefix, which must be under the token's. */
    public CapacityReport capacity(String prefix, int mirrors, String deviceClass) {
        Access.READ.check(token);
        return CapacityReport.ask(
                group,
                token.covers(prefix) ? prefix : Access.volume(token, prefix),
                mirrors,
                deviceClass);
    }

    /** Returns this cluster as the token's remote sees it. */
    public RemoteCluster servedToRemote(OpenPoints points) {
        Access.REPLICATE.check(token);
        return new ServedCluster(
                new TokenClient(group, tls, token, source, key, attempt, false),
                points,
                RemoteRow.ofTokenPrefix(token.prefix()).orElseThrow());
    }

    /** The token may have no host key of its own on which to try it. */
    @Override
    public SealingKey verifiedSealingKey() {
        return ClusterAccess.over(group, this::tls).verifiedSealingKey();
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
