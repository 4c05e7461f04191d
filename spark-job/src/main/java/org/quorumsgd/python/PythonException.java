package org.quorumsgd.python;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** An exception of the user's Python code. Its message is Python's own traceback. */
public final class PythonException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PythonException(String traceback) {
        super(traceback.strip());
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Returns the Python exception among the causes of another one, if there is one. */
    public static Optional<PythonException> behind(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .filter(PythonException.class::isInstance)
                .map(PythonException.class::cast)
                .findFirst();
    }
}
