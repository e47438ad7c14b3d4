package io.streamwright.store.committed;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.errors.TaskCorruptedException;
import io.streamwright.loop.LastSteps;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.state.StoreSupplier;
import java.io.File;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The files of one user-defined store, kept apart from the task's so that they can be deleted for a rebuild. */
public record CustomDirectory(Path root) {

    public static CustomDirectory of(Path taskDirectory, String store) {
        return new CustomDirectory(taskDirectory.resolve("custom-" + URLEncoder.encode(store, StandardCharsets.UTF_8)));
    }

    /** Creates and returns the store's {@code stateDir()}, and deletes its content if {@code empty} is true. */
    public File prepare(boolean empty) {
        return prepare(root.resolve("files"), empty);
    }

    private static File prepare(Path files, boolean empty) {
        try {
            if (empty && Files.exists(files)) {
                MoreFiles.deleteRecursively(files, RecursiveDeleteOption.ALLOW_INSECURE);
            }
            return Files.createDirectories(files).toFile();
        } catch (IOException e) {
            throw new ProcessorStateException("cannot prepare store directory " + files, e);
        }
    }

    /**
     * Creates a user-supplied bytes store and initializes it in this directory.
     *
     * @param empty whether to delete the store's existing files first
     */
    public <S extends StateStore> S open(StoreSupplier<S> supplier, StateStoreContext task, boolean empty) {
        return init(supplier.get(), new SuppliedStoreContext(task, prepare(empty)), _ -> {});
    }

    /**
     * Creates a user-supplied store that keeps its files in the task's directory. They cannot be told from those of other stores
     * there. So if it reports corruption, it gets an empty directory of its own from its next opening on.
     *
     * @param firstUse called after {@code init}
     */
    <S extends StateStore> S openInTaskDirectory(
            StoreSupplier<S> supplier, StateStoreContext task, Consumer<S> firstUse) {
        Path rebuilt = root.resolve("rebuilt");
        File files = Files.exists(rebuilt) ? rebuilt.toFile() : task.stateDir();
        try {
            return init(supplier.get(), new SuppliedStoreContext(task, files), firstUse);
        } catch (TaskCorruptedException e) {
            prepare(rebuilt, true);
            throw e;
        }
    }

    private static <S extends StateStore> S init(S store, StateStoreContext context, Consumer<S> firstUse) {
        try {
            store.init(context, store);
            firstUse.accept(store);
            return store;
        } catch (RuntimeException e) {
            LastSteps.take(List.of(store::close), e);
            throw e;
        }
    }

    /** Returns the directory of the built-in store that a custom store wraps. */
    public Path wrapped() {
        return root.resolve("wrapped");
    }

    /** Returns whether the store has ever used its changelog. If not, its files may be the only copy. */
    public boolean isLogged() {
        return Files.exists(root.resolve("logged"));
    }

    /** Records that the files can be rebuilt from the changelog. */
    public void markLogged() {
        try {
            Files.write(root.resolve("logged"), new byte[0]);
        } catch (IOException e) {
            throw new ProcessorStateException("cannot write to store directory " + root, e);
        }
    }
}
