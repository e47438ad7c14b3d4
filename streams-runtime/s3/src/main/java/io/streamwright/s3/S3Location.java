package io.streamwright.s3;

import io.streamwright.StreamsConfig;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;

/**
 * The parts of {@code s3://BUCKET/PREFIX?region=REGION&endpoint=URL}.
 *
 * @param prefix empty, or ends with a slash
 * @param region empty for that of the environment
 * @param endpoint a server other than Amazon's, which gets the bucket in the path
 */
record S3Location(String bucket, String prefix, Optional<String> region, Optional<URI> endpoint) {
    static S3Location parse(String location) {
        URI uri = uri(location);
        Map<String, String> options = new HashMap<>();
        if (uri.getQuery() != null) {
            for (String option : uri.getQuery().split("&", -1)) {
                String[] parts = option.split("=", 2);
                if (!Set.of("region", "endpoint").contains(parts[0])) {
                    throw invalid("has the unknown option '" + parts[0] + "'");
                }
                if (parts.length < 2 || parts[1].isEmpty()) {
                    throw invalid("has no value for " + parts[0]);
                }
                options.put(parts[0], parts[1]);
            }
        }
        String path = uri.getPath().replaceAll("^/+|/+$", "");
        return new S3Location(
                uri.getAuthority(),
                path.isEmpty() ? "" : path + "/",
                Optional.ofNullable(options.get("region")),
                Optional.ofNullable(options.get("endpoint")).map(S3Location::endpoint));
    }

    private static URI endpoint(String text) {
        URI url = uri(text);
        if (!text.matches("https?://.+") || url.getHost() == null || url.getUserInfo() != null) {
            throw invalid("has an endpoint that is not http://HOST:PORT or https://HOST:PORT");
        }
        return url;
    }

    private static URI uri(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw invalid("is not a URL (" + e.getReason() + ")");
        }
    }

    /** Does not quote the value, in which a user may have put credentials. */
    private static ConfigException invalid(String problem) {
        return new ConfigException(
                StreamsConfig.STATE_SNAPSHOT_LOCATION_CONFIG + " " + problem
                        + ". Write s3://BUCKET/PREFIX, optionally with ?region=REGION&endpoint=URL. Credentials come from the environment, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix
                + endpoint.map(url -> " at " + url).orElse("");
    }
}
