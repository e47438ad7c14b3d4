package io.streamwright.store.memory;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * An array of longs in the pooled chunks of {@link EntryArena}, so that an index leaves no more garbage than its entries.
 *
 * <p>Not thread-safe.
 */
final class PooledLongs {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int PAGE_LONGS = EntryArena.MAX_CHUNK_BYTES / Long.BYTES;
    private static final int PAGE_BITS = Integer.numberOfTrailingZeros(PAGE_LONGS);

    private byte[][] pages;
    private int length;

    /** Creates an array of zeros, whose length is a power of two. */
    PooledLongs(int length) {
        this.length = length;
        pages = new byte[Math.max(1, length / PAGE_LONGS)][];
        Arrays.setAll(pages, _ -> zeros(Math.min(length, PAGE_LONGS)));
    }

    private static byte[] zeros(int longs) {
        byte[] page = EntryArena.SPARE_CHUNKS.allocate(longs * Long.BYTES);
        Arrays.fill(page, (byte) 0);
        return page;
    }

    int length() {
        return length;
    }

    long get(int index) {
        return (long) LONGS.get(pages[index >>> PAGE_BITS], (index & (PAGE_LONGS - 1)) * Long.BYTES);
    }

    void set(int index, long value) {
        LONGS.set(pages[index >>> PAGE_BITS], (index & (PAGE_LONGS - 1)) * Long.BYTES, value);
    }

    /** Adds zeros at the end. */
    void grow() {
        if (length < PAGE_LONGS) {
            pages[0] = Arrays.copyOf(pages[0], 2 * pages[0].length);
            length *= 2;
        } else {
            int page = length / PAGE_LONGS;
            if (page == pages.length) {
                pages = Arrays.copyOf(pages, 2 * page);
            }
            pages[page] = zeros(PAGE_LONGS);
            length += PAGE_LONGS;
        }
    }

    long bytes() {
        return (long) length * Long.BYTES;
    }

    /** Gives the memory back to the pool. Any further access throws. */
    void recycle() {
        byte[][] all = pages;
        pages = new byte[0][];
        Arrays.stream(all).limit(length / PAGE_LONGS).forEach(EntryArena.SPARE_CHUNKS::recycle);
    }
}
