/** The transport to the management API, which replication and the command line use. */
@NullMarked
package io.ashlar.ops.apiclient;

import org.jspecify.annotations.NullMarked;
