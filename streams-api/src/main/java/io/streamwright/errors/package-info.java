/**
 * Public API: exceptions, transaction error categories and error handlers.
 *
 * <p>Handlers run on the worker thread of the failed task. May use {@code processor} and the root package's setting
 * names.
 */
@NullMarked
package io.streamwright.errors;

import org.jspecify.annotations.NullMarked;
