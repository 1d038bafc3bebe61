/** Encryption at rest: volume keys, the master keys that wrap them, and the block cipher. */
@NullMarked
package io.ashlar.common.crypt;

import org.jspecify.annotations.NullMarked;
