/**
 * The state that all commands of one invocation share: the connection to the metadata group, the
 * output format and the terminal. This package prints results, warnings, progress and errors, and
 * prompts for confirmation. Its metadata client fails early, with the reason, if the group cannot
 * answer.
 */
@Internal
@NullMarked
package io.ashlar.ops.cli.session;

import io.ashlar.common.api.Internal;
import org.jspecify.annotations.NullMarked;
