/** Public API: exactly-once sinks for PostgreSQL, MariaDB, MySQL and SQLite. Start at {@link io.streamwright.jdbc.Database}. */
@NullMarked
package io.streamwright.jdbc;

import org.jspecify.annotations.NullMarked;
