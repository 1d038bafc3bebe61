package io.ashlar.ops.api.route;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.VolumeSelection;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes one request of each type, about the volume with this name and id. */
public record SampleRequests(String name, VolumeId id) {

    public <T> List<T> all(Class<T> kind) {
        return Stream.of(kind.getPermittedSubclasses())
                .map(type -> kind.cast(Objects.requireNonNull(sample(type), type.getName())))
                .toList();
    }

    /** Returns a value that names the volume; null if its constructor refuses that. */
    private @Nullable Object sample(Type type) {
        if (type instanceof ParameterizedType generic) {
            Stream<Object> item = Stream.ofNullable(sample(generic.getActualTypeArguments()[0]));
            return switch (((Class<?>) generic.getRawType()).getSimpleName()) {
                case "List" -> item.toList();
                case "Set" -> Set.of();
                case "Map" -> Map.of();
                default -> Optional.empty();
            };
        }
        Class<?> plain = (Class<?>) type;
        return switch (plain.getSimpleName()) {
            case "String" -> name;
            case "VolumeId" -> id;
            case "int" -> 1;
            case "long", "Long" -> 1L;
            case "double" -> 0.0;
            case "boolean" -> true;
            case "UUID" -> new UUID(0, 1);
            case "Duration" -> Duration.ofHours(1);
            case "Period" -> Period.parse("1d");
            case "VolumeSelection" -> VolumeSelection.ALL;
            case "Command" -> sample(Command.CreateVolume.class);
            case String _ when plain.isEnum() -> plain.getEnumConstants()[0];
            case String _ when plain.isRecord() -> construct(plain);
            default -> null;
        };
    }

    private @Nullable Object construct(Class<?> type) {
        List<RecordComponent> fields = List.of(type.getRecordComponents());
        try {
            return type.getConstructor(
                            fields.stream().map(RecordComponent::getType).toArray(Class<?>[]::new))
                    .newInstance(
                            fields.stream().map(field -> sample(field.getGenericType())).toArray());
        } catch (ReflectiveOperationException _) {
            return null;
        }
    }
}
