/** The actions that create, change, publish, delete and recover volumes. */
@NullMarked
package io.ashlar.ops.action.volume;

import org.jspecify.annotations.NullMarked;
