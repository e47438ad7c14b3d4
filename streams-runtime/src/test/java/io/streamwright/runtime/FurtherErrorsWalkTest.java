package io.streamwright.runtime;

import org.junit.jupiter.api.Tag;

/** Repeats the walk with the further exceptions of each category. */
@Tag("slow")
final class FurtherErrorsWalkTest extends ErrorTableWalkTest {}
