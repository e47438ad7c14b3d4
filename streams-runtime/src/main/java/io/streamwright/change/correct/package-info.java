/** Internal: corrects the outputs of tables whose rows a restore or a rebuild has replaced. */
@NullMarked
package io.streamwright.change.correct;

import org.jspecify.annotations.NullMarked;
