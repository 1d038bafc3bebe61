/**
 * Replaces a volume's content so that the change can be resumed or undone. Every revert, restore
 * and import goes through {@code VolumeRewrite}.
 */
@NullMarked
package io.ashlar.ops.action.rewrite;

import org.jspecify.annotations.NullMarked;
