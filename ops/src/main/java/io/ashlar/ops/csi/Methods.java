package io.ashlar.ops.csi;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Rpc;
import io.ashlar.common.rpc.Status;
import io.ashlar.ops.csi.message.Messages;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches gRPC calls by method name, and maps error codes to gRPC status codes. One thread adds
 * all methods; after that any thread may call them.
 */
final class Methods implements Rpc.Service {

    private static final Logger LOG = LoggerFactory.getLogger(Methods.class);

    private final Map<String, UnaryOperator<byte[]>> methods = new HashMap<>();

    /** Adds a method of {@code csi.v1}. */
    <Q extends Record> void add(String name, Class<Q> request, Function<Q, Record> answer) {
        methods.put(
                "csi.v1." + name,
                bytes -> Messages.encode(answer.apply(Messages.decode(request, bytes))));
    }

    @Override
    public byte[] call(String method, byte[] request) {
        UnaryOperator<byte[]> known = methods.get(method);
        if (known == null) {
            throw new CallFailure(Status.UNIMPLEMENTED, "method " + method + " is not implemented");
        }
        try {
            return known.apply(request);
        } catch (StorageException e) {
            LOG.warn("{}: {}", method, e.getMessage());
            throw new CallFailure(status(e.code()), String.valueOf(e.getMessage()));
        } catch (CallFailure e) {
            LOG.info("{}: {} {}", method, e.status(), e.getMessage());
            throw e;
        } catch (IllegalArgumentException e) {
            throw new CallFailure(Status.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        }
    }

    private static Status status(ErrorCode code) {
        return switch (code) {
            case INVALID -> Status.INVALID_ARGUMENT;
            case NOT_FOUND -> Status.NOT_FOUND;
            case ALREADY_EXISTS -> Status.ALREADY_EXISTS;
            case CONFLICT -> Status.ABORTED;
            case HELD, IN_USE, FENCED, READ_ONLY, WRONG_VERSION, LOCKED ->
                    Status.FAILED_PRECONDITION;
            case NO_SPACE, UNPLACEABLE -> Status.RESOURCE_EXHAUSTED;
            case UNAVAILABLE -> Status.UNAVAILABLE;
            case CORRUPT, IO, WRONG_CLUSTER, LOST_UNFLUSHED -> Status.INTERNAL;
        };
    }
}
