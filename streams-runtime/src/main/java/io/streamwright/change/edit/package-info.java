/** Internal: gives tables the rows that a savepoint's edits or a restore have left for them. Run by the tasks' threads. */
@NullMarked
package io.streamwright.change.edit;

import org.jspecify.annotations.NullMarked;
