package io.streamwright.s3;

/** Keeps the SDK on loopback: it gets an endpoint, a region and credentials, and reads neither profiles nor instance metadata. */
final class LoopbackS3 {
    static final String SECRET = "not-a-secret";

    private LoopbackS3() {}

    /** Returns a location, and makes the credential chain of the next client find a user's key. */
    static String location(int port, String path, String user) {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", "target/no-profiles");
        System.setProperty("aws.sharedCredentialsFile", "target/no-profiles");
        System.setProperty("http.nonProxyHosts", "127.0.0.1");
        System.setProperty("aws.accessKeyId", user);
        System.setProperty("aws.secretAccessKey", SECRET);
        return "s3://" + path + "?region=us-east-1&endpoint=http://127.0.0.1:" + port;
    }
}
