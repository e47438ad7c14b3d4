package io.streamwright.inspector;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;

/** Serves the page's files from the class path. */
final class Assets {
    private static final String UPLOT = "META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final String PAGE = "io/streamwright/inspector/page";

    private static final Map<String, String> ALIASES = Map.of(
            "/", PAGE + "/index.html",
            "/lib/uplot.js", UPLOT + "uPlot.esm.js",
            "/lib/uplot.css", UPLOT + "uPlot.min.css");

    /** Admits no dot but the extension's, so a path cannot leave the page's directory. */
    private static final Pattern PAGE_FILE = Pattern.compile("(/[a-z-]+){1,3}\\.(js|css|svg)");

    private static final Map<String, String> CONTENT_TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    private Assets() {}

    static Response get(String path) {
        if (!ALIASES.containsKey(path) && !PAGE_FILE.matcher(path).matches()) {
            throw notFound();
        }
        String resource = ALIASES.getOrDefault(path, PAGE + path);
        try (InputStream content = Assets.class.getClassLoader().getResourceAsStream(resource)) {
            String type = CONTENT_TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
            if (content == null || type == null) {
                throw notFound();
            }
            return Response.of(type, content.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + resource, e);
        }
    }

    private static HttpError notFound() {
        return new HttpError(404, "no such path; try /, /api/status, /metrics, /health/live or /health/ready");
    }
}
