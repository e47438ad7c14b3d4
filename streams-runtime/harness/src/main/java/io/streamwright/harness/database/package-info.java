/** Starts PostgreSQL and MariaDB servers on this machine, and breaks connections to them. */
@NullMarked
package io.streamwright.harness.database;

import org.jspecify.annotations.NullMarked;
