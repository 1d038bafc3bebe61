/**
 * Lists the cluster's secrets, and replaces those that the cluster itself has created. The design
 * is in authority.md.
 */
@NullMarked
package io.ashlar.ops.secret;

import org.jspecify.annotations.NullMarked;
