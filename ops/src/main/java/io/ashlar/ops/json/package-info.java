/**
 * The one configuration of JSON, for reports, requests and stored documents.
 *
 * <p>Jackson's exceptions are unchecked. Code that parses a file or an answer catches {@code
 * JacksonException}, and says what is damaged.
 */
@NullMarked
package io.ashlar.ops.json;

import org.jspecify.annotations.NullMarked;
