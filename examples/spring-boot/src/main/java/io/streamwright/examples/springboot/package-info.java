/** A Spring Boot service that counts words. */
@NullMarked
package io.streamwright.examples.springboot;

import org.jspecify.annotations.NullMarked;
