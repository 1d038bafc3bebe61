/**
 * The daemon that keeps a machine's TLS directory current. On a member, it also serves joins and
 * the requests of other machines. It can run the runner and the API in its own process. Other
 * features add their own periodic tasks and routes to it.
 */
@NullMarked
package io.ashlar.ops.agent;

import org.jspecify.annotations.NullMarked;
