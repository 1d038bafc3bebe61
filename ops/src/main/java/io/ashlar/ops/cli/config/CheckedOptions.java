package io.ashlar.ops.cli.config;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A daemon's command with rules that span several options. The daemon and {@code config check} both
 * apply them.
 */
public interface CheckedOptions {

    /**
     * One reason not to start.
     *
     * @param option the name of the option at fault, without dashes, if it is known
     * @param reason the cause and the remedy
     */
    record Refusal(Optional<String> option, String reason) {}

    /**
     * Checks the options that were given. It changes nothing, and reads no keys. Missing options
     * are not reported, because the command line may add to a file.
     */
    List<Refusal> refusals();

    /** Throws {@code INVALID} with all refusals, if there are any. */
    default void requireAccepted() {
        List<Refusal> found = refusals();
        if (!found.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    found.stream().map(Refusal::reason).collect(Collectors.joining("; ")));
        }
    }
}
