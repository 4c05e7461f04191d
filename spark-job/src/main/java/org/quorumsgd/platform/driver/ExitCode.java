package org.quorumsgd.platform.driver;

/** Exit codes of every command; schedulers rely on them. */
public enum ExitCode {
    DONE(0),
    FAILED(1),
    INVALID_INPUT(2),
    DIVERGED(3),
    INTERRUPTED(4);

    public final int code;

    ExitCode(int code) {
        this.code = code;
    }
}
