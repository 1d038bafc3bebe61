/**
 * After {@code ashlar login}, the command line runs its usual actions on a {@code RelayClient}, and
 * leaves work on a volume's data to the API's jobs.
 */
@NullMarked
package io.ashlar.ops.apiclient.relay;

import org.jspecify.annotations.NullMarked;
