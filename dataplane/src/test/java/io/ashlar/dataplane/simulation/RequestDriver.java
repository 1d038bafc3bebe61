package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a simulation until a request is answered, for a check that acts as a client.
 *
 * @param failure the violation's message if a request never succeeds
 */
record RequestDriver(World world, String failure) {
    private static final long REQUEST_BOUND = Nanos.seconds(30);
    private static final int ATTEMPTS = 4;

    <T> T await(Consumer<Reply<T>> request) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<Optional<T>> answers = new ArrayList<>();
            request.accept(
                    Reply.of(
                            result -> answers.add(Optional.of(result)),
                            (_, _) -> answers.add(Optional.empty())));
            long until = world.eventQueue().now() + REQUEST_BOUND;
            while (answers.isEmpty() && world.eventQueue().now() < until) {
                pass(Nanos.millis(5));
            }
            if (!answers.isEmpty() && answers.getFirst().isPresent()) {
                return answers.getFirst().get();
            }
        }
        throw new Violation("liveness", failure);
    }

    void pass(long nanos) {
        world.eventQueue().runUntil(world.eventQueue().now() + nanos);
    }
}
