package org.quorumsgd.store;

/** Another attempt has taken over what this one was writing. It is unchecked, because no write is worth trying again. */
public final class SupersededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SupersededException(String directory) {
        super("Stopped writing " + directory + ", because another attempt has taken over");
    }
}
