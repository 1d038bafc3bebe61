package io.ashlar.ops.api.route;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.SystemLabel;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.cluster.Precondition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A request that has passed its route's checks, as the route's handler sees it.
 *
 * @param key the request's idempotency key, if it has one
 * @param cluster the metadata client for this request, which applies the token, the idempotency key
 *     and the precondition
 */
public record Call(
        Caller caller,
        Request request,
        String operationId,
        Map<String, String> path,
        Optional<RequestKey> key,
        TokenClient cluster) {

    public TokenRow token() {
        return caller.token();
    }

    /** Whether the token has not been revoked and has not expired since the request began. */
    public boolean isTokenValid() {
        return caller.valid().getAsBoolean();
    }

    /** Like {@link #cluster}, with a condition that is not from the request's header. */
    public TokenClient clusterIf(Precondition wanted) {
        return caller.client().forRequest(key, Optional.of(wanted));
    }

    /** The metadata client with only the token, for the steps of a job and for cleaning up. */
    public TokenClient clusterWithoutKey() {
        return caller.client();
    }

    /** Whether a volume's name is under the token's prefix. */
    public boolean sees(String volume) {
        return volume.startsWith(token().prefix());
    }

    /**
     * Returns a volume's name after checking that the token may use it. The check does not depend
     * on whether the volume exists.
     */
    public String volume(String name) {
        return Access.volume(token(), name);
    }

    /**
     * Checks that the token may set or remove these labels. The CSI driver finds a claim's backups
     * by its labels, so a token with a prefix could otherwise make another user's restore return
     * its data.
     */
    public void checkLabels(Collection<String> keys) {
        if (!token().prefix().isEmpty()
                && keys.stream().anyMatch(key -> key.startsWith(ClaimName.LABEL_PREFIX))) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "token '%s' has a prefix, so it may not change labels that start with '%s'"
                            .formatted(token().name(), ClaimName.LABEL_PREFIX));
        }
    }

    /** Returns the labels for a new volume after checking that the token may set them. */
    public Map<String, String> labels(Optional<Map<String, String>> given) {
        Map<String, String> labels = given.orElse(Map.of());
        checkUserLabels(labels.keySet());
        return labels;
    }

    /** Like {@link #checkLabels}, but also refuses the keys that Ashlar reserves. */
    public void checkUserLabels(Collection<String> keys) {
        checkLabels(keys);
        List<SystemLabel> reserved = SystemLabel.among(keys);
        if (!reserved.isEmpty()) {
            throw reserved.getFirst().refusal();
        }
    }

    /** The checked name of the volume in the path. */
    public String volume() {
        return volume(path("volume"));
    }

    /** Returns a name after checking its form. A valid name needs no escaping in a path. */
    public static String name(String kind, String name) {
        if (!ObjectNames.isValid(name)) {
            throw new StorageException(
                    ErrorCode.INVALID, "a %s name must be %s".formatted(kind, ObjectNames.FORM));
        }
        return name;
    }

    /** Returns the error for the resource that a path parameter names. */
    public StorageException notFound(String name) {
        return new StorageException(
                ErrorCode.NOT_FOUND, "there is no %s '%s'".formatted(name, path(name)));
    }

    /** The decoded value of a path parameter. */
    public String path(String name) {
        return Objects.requireNonNull(path.get(name), name);
    }

    /** The value of a path parameter that is a number. */
    public long number(String name) {
        if (!path(name).matches("\\d{1,18}")) {
            throw new StorageException(ErrorCode.INVALID, "the id of a " + name + " is a number");
        }
        return Long.parseLong(path(name));
    }

    public Optional<String> text(Parameter parameter) {
        return request.query().getOrDefault(parameter.name(), List.of()).stream().findFirst();
    }

    public boolean flag(Parameter parameter) {
        return text(parameter).map(Boolean::parseBoolean).orElse(false);
    }

    public Optional<String> header(String name) {
        return request.header(name);
    }

    public Paging paging() {
        return Paging.of(text(Paging.CURSOR), text(Paging.LIMIT));
    }
}
