package io.streamwright.loop;

import java.lang.ref.WeakReference;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Byte arrays of one size that threads pass on for reuse. Under load a chunk lives long enough to be promoted, so allocating
 * each would make the garbage collector copy it, and grow the heap. The references are weak, so that the memory returns
 * when the load is gone.
 *
 * <p>Thread-safe.
 */
public final class SpareChunks {
    private final int chunkBytes;
    private final Queue<WeakReference<byte[]>> spare = new ConcurrentLinkedQueue<>();

    public SpareChunks(int chunkBytes) {
        this.chunkBytes = chunkBytes;
    }

    /** Returns an array of this size, with any content. */
    public byte[] allocate(int bytes) {
        if (bytes == chunkBytes) {
            for (var next = spare.poll(); next != null; next = spare.poll()) {
                byte[] chunk = next.get();
                if (chunk != null) {
                    return chunk;
                }
            }
        }
        return new byte[bytes];
    }

    /** Takes back an array that no thread will use again. */
    public void recycle(byte[] chunk) {
        if (chunk.length == chunkBytes) {
            spare.add(new WeakReference<>(chunk));
        }
    }
}
