package io.ashlar.dataplane.volume;

import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import java.util.List;

/**
 * Which clients may use a volume for as long as an epoch lasts (protocol.md, "Who may use a
 * volume").
 *
 * @param changes how often the list had changed when the epoch began
 * @param numbers of the publications that let clients in; without any, those who name none may come
 */
public record Admission(long changes, List<Long> numbers) {

    /** Of a volume that was never published. */
    public static final Admission OPEN = new Admission(0, List.of());

    /** Copies the list. */
    public Admission {
        numbers = List.copyOf(numbers);
    }

    /** What the tables say. */
    public static Admission of(Publications publications) {
        return new Admission(
                publications.changes(),
                publications.rows().stream().map(Publication::number).toList());
    }

    /**
     * Whether a client may use the volume.
     *
     * @param number of the publication that it names; 0 if it names none
     */
    public boolean admits(long number) {
        return numbers.isEmpty() ? number == 0 : numbers.contains(number);
    }

    /** Whether a client that is not admitted by the tables' own list need not ask again. */
    public boolean refuses(long number) {
        return number <= changes && !admits(number);
    }

    /** Whether a server that knows no publications may carry clients' requests. */
    public boolean open() {
        return numbers.isEmpty();
    }
}
