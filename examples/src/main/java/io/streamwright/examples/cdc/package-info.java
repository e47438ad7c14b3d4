/**
 * Demonstrates views of tables from change data capture. The main thread writes the changes, and the application's workers
 * maintain the views.
 */
@NullMarked
package io.streamwright.examples.cdc;

import org.jspecify.annotations.NullMarked;
