/**
 * Public API: clients of Apache Kafka and the embedded log, with typed topic readers and writers for applications and tests.
 *
 * <p>Does not depend on tasks, stores or either log implementation. Each type documents its threading rules.
 */
@NullMarked
package io.streamwright.log;

import org.jspecify.annotations.NullMarked;
