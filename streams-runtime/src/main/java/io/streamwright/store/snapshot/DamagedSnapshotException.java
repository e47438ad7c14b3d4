package io.streamwright.store.snapshot;

import java.io.IOException;

/** An object of a snapshot is not what was uploaded. */
final class DamagedSnapshotException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedSnapshotException(String message) {
        super(message);
    }
}
