/**
 * Parses and formats user-supplied configuration: sizes, periods, addresses, text files and TLS
 * certificates.
 */
@NullMarked
package io.ashlar.common.config;

import org.jspecify.annotations.NullMarked;
