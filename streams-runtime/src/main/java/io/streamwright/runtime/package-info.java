/**
 * Public API: runs an application instance: its life cycle and its worker threads.
 *
 * <p>{@link io.streamwright.runtime.StreamsApp} is the thread-safe public entry point. Other classes are confined to
 * one worker thread unless they say otherwise. May use every engine package except log internals.
 */
@NullMarked
package io.streamwright.runtime;

import org.jspecify.annotations.NullMarked;
