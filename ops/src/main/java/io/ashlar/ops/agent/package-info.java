/**
 * The daemon that keeps a machine's TLS directory current. On a member, it also serves joins and
 * the requests of other machines. Other features add their own periodic tasks and routes to it.
 */
@NullMarked
package io.ashlar.ops.agent;

import org.jspecify.annotations.NullMarked;
