/** When timers are due. */
@NullMarked
package io.ashlar.common.time;

import org.jspecify.annotations.NullMarked;
