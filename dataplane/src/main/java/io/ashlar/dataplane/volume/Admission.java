package io.ashlar.dataplane.volume;

import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import java.util.List;

/**
 * The clients that may use a volume during one epoch (protocol.md, "Access control").
 *
 * @param changes how often the publication list had changed when the epoch began
 * @param numbers the valid publication numbers; if empty, clients that name no publication are
 *     admitted
 */
public record Admission(long changes, List<Long> numbers) {

    /** The admission of a volume that was never published. */
    public static final Admission OPEN = new Admission(0, List.of());

    /** Copies the list. */
    public Admission {
        numbers = List.copyOf(numbers);
    }

    /** Creates the admission for a volume's publications. */
    public static Admission of(Publications publications) {
        return new Admission(
                publications.changes(),
                publications.rows().stream().map(Publication::number).toList());
    }

    /**
     * Whether a client may use the volume.
     *
     * @param number the publication that the client names; 0 for none
     */
    public boolean admits(long number) {
        return numbers.isEmpty() ? number == 0 : numbers.contains(number);
    }

    /**
     * Whether the client is rejected for good: it is not admitted, and its publication is not newer
     * than this list.
     */
    public boolean refuses(long number) {
        return number <= changes && !admits(number);
    }

    /**
     * Whether there are no publications, so that a server that does not support them may forward.
     */
    public boolean open() {
        return numbers.isEmpty();
    }
}
