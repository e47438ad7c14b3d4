/** Reads lines, JSON Lines and CSV, and reports errors with file and line. Runs on the caller's thread. */
@NullMarked
package io.streamwright.cli.input;

import org.jspecify.annotations.NullMarked;
