package io.streamwright.s3;

import io.streamwright.store.snapshot.Bucket;

/** Opens the locations that begin with {@code s3://}. */
public final class S3Provider implements Bucket.Provider {
    /** Creates the provider. Called by {@link java.util.ServiceLoader}. */
    public S3Provider() {}

    @Override
    public Bucket open(String location) {
        return new S3Bucket(S3Location.parse(location));
    }
}
