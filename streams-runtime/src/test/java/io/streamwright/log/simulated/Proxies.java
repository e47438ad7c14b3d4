package io.streamwright.log.simulated;

import com.google.common.base.Throwables;
import com.google.common.reflect.Reflection;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Changes single calls of an interface, and leaves the others as they are. */
public final class Proxies {
    private Proxies() {}

    /** Stands between a caller and its target. */
    public interface Interceptor {
        /** Returns the result of a method. {@code call} calls the target with the arguments, which may be changed first. */
        Object intercept(String method, Object[] arguments, Supplier<Object> call);
    }

    public static <T> T around(Class<T> type, T target, Interceptor interceptor) {
        return Reflection.newProxy(
                type,
                (proxy, method, arguments) -> interceptor.intercept(method.getName(), arguments, () -> {
                    if (method.getName().equals("commitIf")) {
                        return byDefault(proxy, method, arguments);
                    }
                    try {
                        return method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        Throwables.throwIfUnchecked(e.getCause());
                        throw new AssertionError(e.getCause());
                    } catch (IllegalAccessException e) {
                        throw new LinkageError(type + " is not public", e);
                    }
                }));
    }

    /** Runs a default method on the proxy, which then sees the calls that it consists of. */
    public static Object byDefault(Object proxy, Method method, Object[] arguments) {
        try {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        } catch (Throwable e) {
            Throwables.throwIfUnchecked(e);
            throw new AssertionError(e);
        }
    }

    /** Returns a proxy that changes the results of the methods with one name. */
    @SuppressWarnings("unchecked") // the caller knows the method
    public static <T, R> T mapping(Class<T> type, T target, String name, UnaryOperator<R> change) {
        return around(
                type,
                target,
                (method, arguments, call) -> method.equals(name) ? change.apply((R) call.get()) : call.get());
    }
}
