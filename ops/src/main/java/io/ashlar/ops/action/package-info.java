/**
 * The multi-step operations that the command line, the CSI driver and the API share: creating,
 * cloning, growing, publishing and deleting volumes, and taking, comparing, reverting, backing up
 * and restoring snapshots. Each subject has a subpackage; this package has what they share.
 *
 * <p>Each operation, called an action, runs on its caller's thread and blocks until the change has
 * taken effect. It returns a value or throws a {@code StorageException}, and passes progress and
 * warnings to callbacks. Nothing here parses arguments, prints, prompts or chooses an output
 * format.
 */
@NullMarked
package io.ashlar.ops.action;

import org.jspecify.annotations.NullMarked;
