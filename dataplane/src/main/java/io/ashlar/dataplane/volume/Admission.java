package io.ashlar.dataplane.volume;

import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import java.util.List;

/**
 * Determines which clients may use a volume during one epoch (protocol.md, "Access control"). A
 * volume can be published to client machines, which restricts it to those machines. Each such
 * permission (a publication) has a number, and a client presents that number when it attaches.
 *
 * @param changes how many times the volume's list of publications had changed when the epoch began
 * @param numbers the numbers of the valid publications; if there are none, only clients that
 *     present no number are admitted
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
     * Whether the client is rejected permanently. A client whose publication is newer than this
     * list is not, because a later epoch may admit it.
     */
    public boolean refuses(long number) {
        return number <= changes && !admits(number);
    }
}
