package io.ashlar.ops.kubernetes.service;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.grpc.UnixServer;
import io.grpc.Status;
import java.util.HashMap;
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
public final class Methods implements UnixServer.Service {

    private static final Logger LOG = LoggerFactory.getLogger(Methods.class);

    private final Map<String, BiConsumer<byte[], Consumer<byte[]>>> methods = new HashMap<>();

    /** Adds the method of the specification that takes this parser's type of request. */
    public <Q extends Message> void add(Parser<Q> type, Function<Q, Message> answer) {
        addStream(type, (request, responses) -> responses.accept(answer.apply(request)));
    }

    /** Adds a method whose response has no fields. */
    public <Q extends Message> void addAction(Parser<Q> type, Consumer<Q> action) {
        add(
                type,
                request -> {
                    action.accept(request);
                    return Empty.getDefaultInstance();
                });
    }

    /** Adds a method that answers with a stream. */
    public <Q extends Message> void addStream(
            Parser<Q> type, BiConsumer<Q, Consumer<Message>> answer) {
        methods.put(
                name(parse(type, new byte[0]).getDescriptorForType()),
                (bytes, responses) ->
                        answer.accept(
                                parse(type, bytes),
                                response -> responses.accept(response.toByteArray())));
    }

    /** Each method has its own type of request. */
    private static String name(Descriptor request) {
        return request.getFile().getServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .filter(method -> method.getInputType().equals(request))
                .map(method -> method.getService().getFullName() + "/" + method.getName())
                .findAny()
                .orElseThrow();
    }

    private static <Q> Q parse(Parser<Q> type, byte[] bytes) {
        try {
            return type.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw Requests.invalid("the request is malformed: " + e.getMessage());
        }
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
            LOG.info("{}: {} {}", method, e.status().getCode(), e.getMessage());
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
