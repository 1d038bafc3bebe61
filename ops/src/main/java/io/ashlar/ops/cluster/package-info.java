/**
 * What the actions of all subjects share: access to the metadata group, unwrapping of answers, and
 * waiting.
 *
 * <p>An action is an operation that the command line, the CSI driver and the API all call. It runs
 * on its caller's thread and blocks until the change has taken effect. It returns a value or throws
 * a {@code StorageException}, and passes progress and warnings to callbacks. No action parses
 * arguments, prints, prompts or chooses an output format.
 */
@NullMarked
package io.ashlar.ops.cluster;

import org.jspecify.annotations.NullMarked;
