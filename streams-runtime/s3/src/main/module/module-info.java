/** Snapshots in S3. Applications do not require it: the runtime finds it on the module path. */
module io.streamwright.s3 {
    requires io.streamwright.runtime;
    requires software.amazon.awssdk.services.s3;
    requires static org.jspecify;

    provides io.streamwright.store.snapshot.Bucket.Provider with
            io.streamwright.s3.S3Provider;
}
