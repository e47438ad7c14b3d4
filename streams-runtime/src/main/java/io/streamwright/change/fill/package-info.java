/** Internal: fills new and outdated stores from the tables that they derive from. */
@NullMarked
package io.streamwright.change.fill;

import org.jspecify.annotations.NullMarked;
