/**
 * Clients of the management API. {@code ApiConnection} is the transport, which replication uses
 * too. After {@code ashlar login}, the command line runs its usual actions on a {@code
 * RelayClient}, and leaves work on a volume's data to the API's jobs.
 */
@NullMarked
package io.ashlar.ops.apiclient;

import org.jspecify.annotations.NullMarked;
