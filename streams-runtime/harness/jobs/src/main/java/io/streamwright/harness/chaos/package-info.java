/**
 * Repeatedly kills the ledger example and audits its results. The main thread controls the child processes, and one
 * thread per child reads its output.
 */
@NullMarked
package io.streamwright.harness.chaos;

import org.jspecify.annotations.NullMarked;
