package org.quorumsgd.compat;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.stream.Stream;

/** Releases of Spark 4 add parameters with defaults to methods, which Scala's compiler fills in and Java's does not. */
final class DefaultArguments {
    private DefaultArguments() {}

    /** Calls the one method of a name of a Scala object, with the defaults of this release behind the arguments given. */
    static Object call(Object object, String name, Object... given) {
        Class<?> type = object.getClass();
        Method method = Stream.of(type.getDeclaredMethods())
                .filter(each -> each.getName().equals(name) && !each.isBridge())
                .findAny()
                .orElseThrow();
        Object[] arguments = Arrays.copyOf(given, method.getParameterCount());
        try {
            for (int i = given.length; i < arguments.length; i++) {
                arguments[i] = type.getMethod(name + "$default$" + (i + 1)).invoke(object);
            }
            return method.invoke(object, arguments);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Could not call " + method, e);
        }
    }
}
