package io.ashlar.ops.api.route;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.List;

/**
 * An optional query parameter.
 *
 * @param type its type in JSON Schema: {@code string}, {@code integer} or {@code boolean}
 */
public record Parameter(String name, String type, String description) {

    public static Parameter text(String name, String description) {
        return new Parameter(name, "string", description);
    }

    public static Parameter flag(String name, String description) {
        return new Parameter(name, "boolean", description);
    }

    /** Throws a {@code StorageException} unless there is one value, and it has the right type. */
    void check(List<String> values) {
        String value = values.getFirst();
        if (values.size() > 1) {
            throw invalid("is given more than once");
        }
        if (type.equals("boolean") && !value.matches("(?i)true|false")) {
            throw invalid("must be true or false");
        }
        if (type.equals("integer") && !value.matches("\\d{1,9}")) {
            throw invalid("must be a number from 0 to 999999999");
        }
    }

    StorageException invalid(String problem) {
        return new StorageException(
                ErrorCode.INVALID, "parameter '%s' %s".formatted(name, problem));
    }
}
