package io.ashlar.ops.csi.service;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Rpc;
import io.ashlar.common.rpc.Status;
import io.ashlar.ops.csi.message.Messages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches gRPC calls by method name, and maps error codes to gRPC status codes. One thread adds
 * all methods; after that any thread may call them.
 */
public final class Methods implements Rpc.Service {

    private static final Logger LOG = LoggerFactory.getLogger(Methods.class);

    private final Map<String, BiConsumer<byte[], Consumer<byte[]>>> methods = new HashMap<>();

    /** Adds a method. Its package is {@code csi.v1}, unless the name has one. */
    public <Q extends Record> void add(String name, Class<Q> request, Function<Q, Record> answer) {
        addStream(name, request, (decoded, responses) -> responses.accept(answer.apply(decoded)));
    }

    /** Adds a method of {@code csi.v1} that answers with a stream. */
    public <Q extends Record> void addStream(
            String name, Class<Q> request, BiConsumer<Q, Consumer<Record>> answer) {
        methods.put(
                name.contains(".") ? name : "csi.v1." + name,
                (bytes, responses) ->
                        answer.accept(
                                Messages.decode(request, bytes),
                                response -> responses.accept(Messages.encode(response))));
    }

    @Override
    public byte[] call(String method, byte[] request) {
        List<byte[]> responses = new ArrayList<>();
        stream(method, request, responses::add);
        return responses.getFirst();
    }

    @Override
    public void stream(String method, byte[] request, Consumer<byte[]> responses) {
        BiConsumer<byte[], Consumer<byte[]>> known = methods.get(method);
        if (known == null) {
            throw new CallFailure(Status.UNIMPLEMENTED, "method " + method + " is not implemented");
        }
        try {
            known.accept(request, responses);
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
            case HELD, IN_USE, FENCED, READ_ONLY, WRONG_VERSION, LOCKED, DENIED ->
                    Status.FAILED_PRECONDITION;
            case NO_SPACE, UNPLACEABLE, OVER_QUOTA -> Status.RESOURCE_EXHAUSTED;
            case UNAVAILABLE -> Status.UNAVAILABLE;
            case CORRUPT, IO, WRONG_CLUSTER, LOST_UNFLUSHED -> Status.INTERNAL;
        };
    }
}
