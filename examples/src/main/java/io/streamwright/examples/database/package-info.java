/** Starts a PostgreSQL server on this machine, and breaks connections to it, for the examples that need one. */
@NullMarked
package io.streamwright.examples.database;

import org.jspecify.annotations.NullMarked;
