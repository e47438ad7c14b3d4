package io.streamwright.opentelemetry;

import static io.opentelemetry.api.common.AttributeKey.stringKey;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.streamwright.topology.Tracer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A span with the headers that carry its context. Its times are read here, because the API has no access to the SDK's clock
 * and a span may end long after its work.
 *
 * <p>Thread-safe: any thread may end a call.
 */
final class StartedSpan implements Tracer.Span {
    private static final AttributeKey<String> ERROR_TYPE = stringKey("error.type");
    private static final AttributeKey<String> OUTCOME = stringKey("streamwright.transaction.outcome");

    private final String name;
    private final Span span;
    private final Context context;
    private final Header[] own;

    private volatile boolean hasFailed;
    private volatile @Nullable Instant stoppedAt;

    StartedSpan(String name, SpanBuilder builder, Context parent, HeaderContexts contexts) {
        this.name = name;
        this.span = builder.setParent(parent).setStartTimestamp(Instant.now()).startSpan();
        this.context = parent.with(span);
        this.own = contexts.write(context);
    }

    @Override
    public Header[] addTo(Header[] headers) {
        List<Header> all = new ArrayList<>(headers.length + own.length);
        for (Header header : headers) {
            if (HeaderContexts.valueOf(own, header.key()) == null) {
                all.add(header);
            }
        }
        Collections.addAll(all, own);
        return all.toArray(Header[]::new);
    }

    @Override
    public boolean isIn(Header[] headers) {
        for (Header header : own) {
            if (!Arrays.equals(header.value(), HeaderContexts.valueOf(headers, header.key()))) {
                return false;
            }
        }
        return true;
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // the caller runs the result
    public Runnable enter() {
        return context.makeCurrent()::close;
    }

    @Override
    public boolean isRecording() {
        return span.isRecording();
    }

    /** Only the first error counts, because the engine wraps it on its way out. */
    @Override
    public void failed(Throwable error) {
        if (!hasFailed) {
            hasFailed = true;
            Throwable cause =
                    error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
            span.recordException(cause)
                    .setStatus(StatusCode.ERROR)
                    .setAttribute(ERROR_TYPE, cause.getClass().getName());
        }
    }

    @Override
    public void stopClock() {
        stoppedAt = Instant.now();
    }

    @Override
    public void end() {
        Instant stopped = stoppedAt;
        span.end(stopped == null ? Instant.now() : stopped);
    }

    @Override
    public void end(Tracer.Outcome outcome) {
        String word = outcome.name().toLowerCase(Locale.ROOT);
        span.setAttribute(OUTCOME, word);
        if (outcome != Tracer.Outcome.COMMITTED) {
            // Renamed, so that a search or count by name finds only work that took effect.
            span.updateName(word + " " + name).setStatus(StatusCode.ERROR, word);
            if (!hasFailed) {
                span.setAttribute(ERROR_TYPE, word);
            }
        }
        end();
    }
}
