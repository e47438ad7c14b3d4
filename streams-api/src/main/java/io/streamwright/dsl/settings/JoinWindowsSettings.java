package io.streamwright.dsl.settings;

import io.streamwright.kstream.JoinWindows;

/** Exposes the protected settings of {@link JoinWindows}. */
public final class JoinWindowsSettings extends JoinWindows {

    public JoinWindowsSettings(JoinWindows windows) {
        super(windows);
    }

    /** Returns whether unmatched records wait for their window to close. */
    public boolean buffersUnmatched() {
        return enableSpuriousResultFix;
    }
}
