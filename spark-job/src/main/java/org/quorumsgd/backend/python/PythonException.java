package org.quorumsgd.backend.python;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.agent.LostObjectiveException;

/** An exception of the user's Python code, which ends its worker. Its message ends with Python's own traceback. */
public final class PythonException extends LostObjectiveException {
    private static final long serialVersionUID = 1L;

    PythonException(String traceback) {
        super(traceback.strip());
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Returns the Python exception, or other loss of a worker, among the causes of another one, if there is one. */
    public static Optional<Throwable> behind(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .filter(LostObjectiveException.class::isInstance)
                .findFirst();
    }
}
