package io.ashlar.ops.host.freeze;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs the script {@code freeze}. It is a process of its own, with its own deadline, so that it
 * thaws even if this one hangs or is killed.
 *
 * @param hooks the directory with the volumes' hooks
 */
public record FreezeScript(Path program, Path hooks) {
    /** The default directory of the hooks. */
    public static final String HOOKS = "/etc/ashlar/freeze.d";

    /** Returns the script beside the launcher of this process. */
    public static FreezeScript installed(Path hooks) {
        return new FreezeScript(
                Path.of(System.getProperty("ashlar.launcher", "ashlar")).resolveSibling("freeze"),
                hooks);
    }

    /** Returns the arguments that run a volume's hook, if it has one. */
    Optional<List<String>> hookOf(String volume) {
        Path hook = hooks.resolve(volume);
        return Files.exists(hook)
                ? Optional.of(List.of("hook", hook.toString()))
                : Optional.empty();
    }

    /** Begins to freeze what the arguments name. */
    Run start(List<String> arguments) {
        try {
            return new Run(
                    new ProcessBuilder(
                                    Stream.concat(Stream.of(program.toString()), arguments.stream())
                                            .toList())
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start());
        } catch (IOException e) {
            throw StorageException.io("cannot run " + program, e);
        }
    }

    /** One run of the script, which prints a line after the freeze and one after the thaw. */
    record Run(Process process) {
        /**
         * Waits for the freeze, and returns false if there is nothing to freeze.
         *
         * @throws StorageException with the reason if it has failed
         */
        boolean awaitFrozen() {
            return expect("frozen", "nothing").equals("frozen");
        }

        /** Tells the script to thaw, unless it has ended. */
        void thaw() {
            try {
                process.getOutputStream().close();
            } catch (IOException e) {
                throw StorageException.io("cannot thaw", e);
            }
        }

        /**
         * Waits for the thaw of what was frozen.
         *
         * @throws StorageException with the reason unless it has stayed frozen until {@link #thaw}
         */
        void awaitThawed() {
            var _ = expect("thawed");
        }

        private String expect(String... words) {
            try {
                String line =
                        Objects.requireNonNullElse(
                                process.inputReader(StandardCharsets.UTF_8).readLine(),
                                "the freeze was interrupted");
                if (!List.of(words).contains(line)) {
                    throw new StorageException(ErrorCode.IO, line);
                }
                return line;
            } catch (IOException e) {
                throw StorageException.io("the freeze was interrupted", e);
            }
        }
    }
}
