/**
 * Internal: the processors and wire formats of foreign-key table joins.
 *
 * <p>A left row's subscription travels through a topic to the task that owns the right row, and is stored there. That
 * task responds through a second topic, both immediately and whenever the right row changes. A response carries the
 * hash of the left value, so that stale responses can be detected.
 *
 * <p>Processors run on their task's thread. May use {@code dsl.operator}, its dependencies, and the table lookups of
 * {@code dsl.operator.join}.
 */
@NullMarked
package io.streamwright.dsl.operator.foreignkey;

import org.jspecify.annotations.NullMarked;
