package io.ashlar.ops.api.route;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Optional;

/** One page of a list. */
public record Page<T>(
        @JsonPropertyDescription(
                        "May have fewer items than the limit, or none, before the last page.")
                List<T> items,
        @JsonPropertyDescription("The `cursor` of the next page. Absent on the last page.")
                Optional<String> next) {}
