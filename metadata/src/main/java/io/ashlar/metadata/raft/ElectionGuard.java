package io.ashlar.metadata.raft;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Rules for elections that Ratis lacks. A vote leaves this peer only when the {@link ReadLease}
 * that its last reply to a leader supports has ended. Thread-safe.
 */
final class ElectionGuard {

    private static final String KEY = ElectionGuard.class.getName();

    /** The lease, on clocks whose rates are within 1 % of true. */
    private static final Duration PROMISE = ReadLease.LENGTH.multipliedBy(102).dividedBy(100);

    private final ReadLease lease;

    /** The previous process may have replied to a leader just before this one started. */
    private volatile long lastAppend = System.nanoTime();

    ElectionGuard(ReadLease lease) {
        this.lease = lease;
    }

    /** Ratis takes these to where its transport is made. */
    Parameters into(Parameters parameters) {
        parameters.put(KEY, this, ElectionGuard.class);
        return parameters;
    }

    static Optional<ElectionGuard> in(@Nullable Parameters parameters) {
        return Optional.ofNullable(parameters).map(all -> all.get(KEY, ElectionGuard.class));
    }

    ReadLease lease() {
        return lease;
    }

    /** The server, for everything that passes requests to it. */
    RaftServer around(RaftServer server) {
        return (RaftServer)
                Proxy.newProxyInstance(
                        RaftServer.class.getClassLoader(),
                        new Class<?>[] {RaftServer.class},
                        (_, method, arguments) -> incoming(server, method, arguments));
    }

    private Object incoming(RaftServer server, Method method, Object[] arguments) throws Throwable {
        switch (method.getName()) {
            case "requestVote" -> {
                return vote(server, (RequestVoteRequestProto) arguments[0]);
            }
            case "appendEntries", "appendEntriesAsync" -> lastAppend = System.nanoTime();
            case "transferLeadership", "transferLeadershipAsync" -> lease.suspend();
            default -> {}
        }
        return invoke(server, method, arguments);
    }

    private static Object invoke(Object target, Method method, Object[] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /**
     * Ratis protects a leader only in the pre-vote, and not after a restart. After an election
     * timeout nothing is left to wait for.
     */
    private RequestVoteReplyProto vote(RaftServer server, RequestVoteRequestProto request)
            throws IOException {
        RequestVoteReplyProto reply = server.requestVote(request);
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            // From the vote on, the former leader's requests are rejected.
            try {
                TimeUnit.NANOSECONDS.sleep(promiseLeftNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("stopped before the vote was sent");
            }
        }
        return reply;
    }

    private long promiseLeftNanos() {
        return lastAppend + PROMISE.toNanos() - System.nanoTime();
    }
}
