/**
 * The actions that create, change, publish, delete and recover volumes, and their reports. Every
 * revert, restore and import goes through {@code VolumeRewrite}, so that it can be resumed or
 * undone.
 */
@NullMarked
package io.ashlar.ops.volume;

import org.jspecify.annotations.NullMarked;
