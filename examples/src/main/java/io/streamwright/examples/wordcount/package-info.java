/**
 * Counts the words of text files, processing each line exactly once even across crashes. The main thread copies the
 * files to a topic while the application's workers count.
 */
@NullMarked
package io.streamwright.examples.wordcount;

import org.jspecify.annotations.NullMarked;
