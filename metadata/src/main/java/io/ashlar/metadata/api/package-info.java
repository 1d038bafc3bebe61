/**
 * The interface of the metadata group to the rest of Ashlar: commands, queries, answers and the
 * client. Labels such as P5 and H13 refer to the guarantees and hazards in protocol.md.
 */
@NullMarked
package io.ashlar.metadata.api;

import org.jspecify.annotations.NullMarked;
