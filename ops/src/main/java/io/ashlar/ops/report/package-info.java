/**
 * The output of commands, as records. Each report is printed either as JSON or as text. Component
 * names are the JSON field names that scripts rely on, so components may be added but never renamed
 * or removed.
 */
@NullMarked
package io.ashlar.ops.report;

import org.jspecify.annotations.NullMarked;
