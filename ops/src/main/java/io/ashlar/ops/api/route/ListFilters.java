package io.ashlar.ops.api.route;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.Map;
import java.util.Optional;

/** The parameters that several lists share. */
public final class ListFilters {
    public static final Parameter PREFIX =
            Parameter.text("prefix", "Selects the volumes whose names start with this.");
    public static final Parameter LABEL =
            Parameter.text("label", "Lists only items with this label: `KEY` or `KEY=VALUE`.");
    public static final Parameter ID = Parameter.text("id", "Lists only the item with this id.");

    public static final Parameter NEWEST_FIRST =
            Parameter.flag("newestFirst", "Reverses the order.");

    private ListFilters() {}

    public static String prefix(Call call) {
        return call.text(PREFIX).orElse("");
    }

    public static boolean hasLabel(Call call, Map<String, String> labels) {
        return call.text(LABEL)
                .map(label -> label.split("=", 2))
                .map(parts ->
                        parts.length == 1
                                ? labels.containsKey(parts[0])
                                : parts[1].equals(labels.get(parts[0])))
                .orElse(true);
    }

    public static Optional<Long> id(Call call) {
        if (call.text(ID).filter(id -> !id.matches("[1-9]\\d{0,17}")).isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID, "parameter 'id' must be a positive number");
        }
        return call.text(ID).map(Long::parseLong);
    }
}
