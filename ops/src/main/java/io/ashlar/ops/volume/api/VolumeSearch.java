package io.ashlar.ops.volume.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.VolumeContent;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeState;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.ListFilters;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Parameter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists volumes by what the tables have no index for. It reads all volumes under the prefix, but
 * holds only one page.
 */
final class VolumeSearch {
    static final Parameter SEARCH =
            Parameter.text(
                    "search",
                    "Words that must all occur in a volume's name, labels or coordinator, in any letter case.");
    static final Parameter SORT =
            Parameter.text(
                    "sort",
                    "`name`, `size` or `used` (the largest first), or `health` (the worst first).");
    static final Parameter PARENT =
            Parameter.text("parent", "Lists only the clones that depend on this volume.");

    private record Found(VolumeRow row, Optional<VolumeHealth> health) {}

    private final Call call;
    private final Paging paging;
    private final String sort;
    private final Optional<VolumeId> parent;
    private final Optional<Long> id;
    private final SearchPage<Found> page;

    VolumeSearch(Call call) {
        this.call = call;
        paging = call.paging();
        sort = call.text(SORT).orElse("name").toLowerCase(Locale.ROOT);
        if (!List.of("name", "size", "used", "health").contains(sort)) {
            throw new StorageException(
                    ErrorCode.INVALID, "parameter 'sort' must be name, size, used or health");
        }
        page = new SearchPage<>(call.text(SEARCH).orElse(""), paging.after(), paging.limit());
        parent =
                call.text(PARENT)
                        .map(name ->
                                call.cluster().volumeOrRetained(call.volume(name)).volume().id());
        id = ListFilters.id(call);
    }

    static boolean isWanted(Call call) {
        return Stream.of(SEARCH, SORT, PARENT)
                .anyMatch(parameter -> call.text(parameter).isPresent());
    }

    Page<Volume> page(String prefix, Optional<VolumeState> state) {
        boolean byName = sort.equals("name");
        call.cluster()
                .volumePages()
                .each(
                        state.isPresent() || sort.equals("health"),
                        new VolumeSelection(prefix, state, byName ? paging.after() : "", 0),
                        part -> {
                            add(part);
                            return !byName || page.next().isEmpty();
                        });
        return Paging.page(
                Volume.of(
                        call,
                        new Answer.Volumes(
                                page.items().stream().map(Found::row).toList(),
                                page.items().stream()
                                        .flatMap(found -> found.health.stream())
                                        .toList(),
                                "")),
                page.next().orElse(""));
    }

    private void add(Answer.Volumes part) {
        Map<VolumeId, VolumeContent> contents =
                sort.equals("used") ? Volume.contents(call, part) : Map.of();
        for (int i = 0; i < part.volumes().size(); i++) {
            Found found = new Found(part.volumes().get(i), part.healthOf(i));
            if (matches(found.row)) {
                page.add(rank(found, contents) + found.row.name(), text(found.row), found);
            }
        }
    }

    private String rank(Found found, Map<VolumeId, VolumeContent> contents) {
        return switch (sort) {
            case "size" -> Paging.descendingKey(found.row.sizeBytes());
            case "used" ->
                    Paging.descendingKey(
                            Math.max(
                                    0,
                                    Optional.ofNullable(contents.get(found.row.id()))
                                            .map(VolumeContent::dataBytes)
                                            .orElse(0L)));
            case "health" ->
                    Paging.key(
                            found.health
                                    .map(VolumeHealth::reachable)
                                    .filter(left -> left < found.row.policy().mirrors())
                                    .orElse(VolumePolicy.MAX_MIRRORS));
            default -> "";
        };
    }

    private static String text(VolumeRow row) {
        return row.name()
                + " "
                + row.labels()
                + " "
                + row.lease().holder().map(holder -> holder.server().name()).orElse("");
    }

    private boolean matches(VolumeRow row) {
        return ListFilters.hasLabel(call, row.labels())
                && (parent.isEmpty() || parent.equals(row.parent().map(Origin::volume)))
                && id.stream().allMatch(wanted -> wanted == row.id().value());
    }
}
