package io.streamwright.inspector;

/** Ends a request with an error status, and a message that is sent to the client. */
final class HttpError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    HttpError(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    Response response() {
        Response response = Response.error(status, String.valueOf(getMessage()));
        return switch (status) {
            case 401 -> response.with("WWW-Authenticate", "Basic realm=\"Streamwright inspector\", charset=\"UTF-8\"");
            case 405 -> response.with("Allow", "GET, HEAD");
            default -> response;
        };
    }
}
