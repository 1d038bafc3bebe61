/**
 * What all reports share. A report is the output of a command as a record, which is printed either
 * as JSON or as text. Its component names are the JSON field names that scripts rely on.
 */
@NullMarked
package io.ashlar.ops.report;

import org.jspecify.annotations.NullMarked;
