package io.streamwright.shadow;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.io.Closer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Sorts fingerprints in bounded memory, by merging sorted runs. The runs are temporary files that do not outlive the process.
 *
 * <p>Confined to one thread.
 */
final class FingerprintSort implements AutoCloseable {
    /** So many runs of one length are merged into one, which bounds the open files. */
    private static final int MERGED_RUNS = 64;

    private final int maxBuffered;
    private final List<Fingerprint> buffer = new ArrayList<>();

    /** The longest come first. */
    private final List<Run> runs = new ArrayList<>();

    FingerprintSort(int maxBuffered) {
        this.maxBuffered = maxBuffered;
    }

    void add(Fingerprint print) {
        buffer.add(print);
        if (buffer.size() < maxBuffered) {
            return;
        }
        try {
            buffer.sort(Fingerprint.ORDER);
            write(buffer.iterator(), buffer.size());
            buffer.clear();
            while (runs.size() >= MERGED_RUNS
                    && runs.get(runs.size() - MERGED_RUNS).length == Iterables.getLast(runs).length) {
                List<Run> merged = List.copyOf(runs.subList(runs.size() - MERGED_RUNS, runs.size()));
                write(merge(merged), MERGED_RUNS * merged.getFirst().length);
                for (Run run : merged) {
                    run.file.close();
                }
                runs.removeAll(merged);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write a temporary file in java.io.tmpdir", e);
        }
    }

    private void write(Iterator<Fingerprint> sorted, long length) throws IOException {
        FileChannel file = FileChannel.open(
                Files.createTempFile("streamwright-compare", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        runs.add(new Run(file, length));
        var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
        while (sorted.hasNext()) {
            sorted.next().write(out);
        }
        out.flush();
        file.position(0);
    }

    /** Returns all fingerprints in their order. Call it once, after the last {@link #add}. */
    Iterator<Fingerprint> sorted() {
        buffer.sort(Fingerprint.ORDER);
        return Iterators.mergeSorted(List.of(buffer.iterator(), merge(runs)), Fingerprint.ORDER);
    }

    private static Iterator<Fingerprint> merge(List<Run> parts) {
        return Iterators.mergeSorted(parts.stream().map(Run::read).toList(), Fingerprint.ORDER);
    }

    @Override
    public void close() throws IOException {
        try (Closer files = Closer.create()) {
            runs.forEach(run -> files.register(run.file));
        }
    }

    private record Run(FileChannel file, long length) {
        Iterator<Fingerprint> read() {
            var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file)));
            return Iterators.transform(LongStream.range(0, length).iterator(), _ -> {
                try {
                    return Fingerprint.read(in);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
