package io.ashlar.dataplane.simulation;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import java.util.function.Consumer;

/** A command that is resent unchanged until it is answered. */
final class RetriedCommand {

    private final ServerProcess process;
    private final Command command;
    private final Consumer<Answer> then;
    private boolean done;

    RetriedCommand(ServerProcess process, Command command, Consumer<Answer> then) {
        this.process = process;
        this.command = command;
        this.then = then;
    }

    void begin() {
        if (done) {
            return;
        }
        World world = process.server().world();
        world.metadata()
                .submit(
                        process,
                        command,
                        answer -> {
                            if (!done) {
                                done = true;
                                then.accept(answer);
                            }
                        });
        process.after(world.rng().between(Nanos.millis(150), Nanos.millis(400)), this::begin);
    }

    boolean done() {
        return done;
    }

    /** Stops retrying and ignores the answer. */
    void abandon() {
        done = true;
    }
}
