/**
 * The built-in certificate authority: its files and certificates, join tokens, enrolment, and the
 * client of the agents. The design is in authority.md.
 */
@NullMarked
package io.ashlar.ops.authority;

import org.jspecify.annotations.NullMarked;
