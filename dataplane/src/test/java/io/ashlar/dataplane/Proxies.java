package io.ashlar.dataplane;

import static org.junit.jupiter.api.Assertions.fail;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/** Implements an interface whose methods a test treats all alike. */
public final class Proxies {

    private Proxies() {}

    public static <T> T of(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Returns an instance on which any call fails the test. */
    public static <T> T unused(Class<T> type) {
        return of(type, (_, method, _) -> fail(method.getName() + " was called"));
    }
}
