/** Runs picocli commands with uniform options, error messages and exit codes, on the main thread. The examples use it too. */
@NullMarked
package io.streamwright.cli.launch;

import org.jspecify.annotations.NullMarked;
