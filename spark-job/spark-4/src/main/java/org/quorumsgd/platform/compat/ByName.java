package org.quorumsgd.platform.compat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.stream.Stream;
import scala.reflect.ClassTag;
import scala.reflect.ClassTag$;

/** Calls methods whose signatures differ among the releases of Spark 4: by a parameter's type, or by more of them, with defaults. */
final class ByName {
    private ByName() {}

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
                arguments[i] = method.getParameterTypes()[i] == ClassTag.class
                        ? ClassTag$.MODULE$.Any()
                        : type.getMethod(name + "$default$" + (i + 1)).invoke(object);
            }
            return method.invoke(object, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Could not call " + method, e);
        }
    }
}
