package io.streamwright.suite;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** The JVM that runs tests of one class, and writes their outcomes. */
public final class Fork implements TestExecutionListener {
    private static final int MAX_FAILURE_CHARS = 400;
    private static final Pattern TEST_NAME = Pattern.compile("(\\w+)#(\\w+)(?:\\[(\\d+)])?");

    private final String className;
    private final PrintStream outcomes;

    private Fork(String className, PrintStream outcomes) {
        this.className = className;
        this.outcomes = outcomes;
    }

    /** Takes the file for the outcomes, the simple name of the class, and the tests to run: unique ids, or their names. */
    public static void main(String[] arguments) throws IOException {
        var request = LauncherDiscoveryRequestBuilder.request()
                .selectors(Arrays.stream(arguments).skip(2).map(Fork::selector).toList())
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter("junit.jupiter.execution.timeout.default", "10m")
                .build();
        // Failed tests leave threads behind, for which the JVM and its shutdown hooks would wait.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace(System.out);
            Runtime.getRuntime().halt(1);
        });
        try (var outcomes = new PrintStream(arguments[0], StandardCharsets.UTF_8)) {
            LauncherFactory.create().execute(request, new Fork(arguments[1], outcomes));
        }
        Runtime.getRuntime().halt(0);
    }

    private static DiscoverySelector selector(String test) {
        Matcher name = TEST_NAME.matcher(test);
        if (!name.matches()) {
            return DiscoverySelectors.selectUniqueId(test);
        }
        Class<?> type =
                DiscoverySelectors.selectClass(Library.PACKAGE + name.group(1)).getJavaClass();
        Method method = ReflectionSupport.streamMethods(
                        type, candidate -> candidate.getName().equals(name.group(2)), HierarchyTraversalMode.BOTTOM_UP)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no test " + test));
        DiscoverySelector all = DiscoverySelectors.selectMethod(type, method);
        return name.group(3) == null
                ? all
                : DiscoverySelectors.selectIteration(all, Integer.parseInt(name.group(3)) - 1);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.isTest()) {
            System.out.println("=== started " + name(test) + " " + test.getDisplayName());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        boolean failed = result.getStatus() == TestExecutionResult.Status.FAILED;
        if (failed || (test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL)) {
            System.out.println("=== " + result.getStatus().name().toLowerCase(Locale.ROOT) + " " + name(test));
            result.getThrowable().ifPresent(failure -> failure.printStackTrace(System.out));
            String failure = result.getThrowable().map(Fork::summary).orElse("");
            outcomes.println(new Outcome(name(test), test.getUniqueId(), failure).line());
        }
    }

    private String name(TestIdentifier test) {
        var name = new StringBuilder(className);
        for (UniqueId.Segment segment : test.getUniqueIdObject().getSegments()) {
            String value = segment.getValue();
            if (value.startsWith("#")) {
                name.append('[').append(value, 1, value.length()).append(']');
            } else if (value.contains("(")) {
                name.append('#').append(value, 0, value.indexOf('('));
            }
        }
        return name.toString();
    }

    private static String summary(Throwable failure) {
        String text = failure.toString().replaceAll("\\s+", " ");
        return text.substring(0, Math.min(text.length(), MAX_FAILURE_CHARS));
    }
}
