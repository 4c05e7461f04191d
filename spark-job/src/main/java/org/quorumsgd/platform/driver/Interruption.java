package org.quorumsgd.platform.driver;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import sun.misc.Signal;

/**
 * Turns SIGINT, SIGTERM and the SIGHUP of a terminal that closes into a wish to stop after the current round. A second SIGINT or
 * SIGTERM ends the process at once; SIGHUP comes more than once by itself, and beside the SIGTERM of a session that ends.
 */
public final class Interruption implements AutoCloseable {
    private final AtomicBoolean requested = new AtomicBoolean();
    private final AtomicBoolean ordered = new AtomicBoolean();
    private final BooleanSupplier elsewhere;
    private final Runnable release;
    private volatile boolean hasUnsaved;

    public Interruption() {
        elsewhere = () -> false;
        sun.misc.SignalHandler previousInt = Signal.handle(new Signal("INT"), this::request);
        sun.misc.SignalHandler previousTerm = Signal.handle(new Signal("TERM"), this::request);
        sun.misc.SignalHandler previousHup = Signal.handle(new Signal("HUP"), this::request);
        release = () -> {
            Signal.handle(new Signal("INT"), previousInt);
            Signal.handle(new Signal("TERM"), previousTerm);
            Signal.handle(new Signal("HUP"), previousHup);
        };
    }

    private Interruption(BooleanSupplier elsewhere) {
        this.elsewhere = elsewhere;
        this.release = () -> {};
    }

    /** For work inside an application of somebody else, whose signals are its own. */
    public static Interruption never() {
        return when(() -> false);
    }

    /** For work whose interruption is told by others. */
    public static Interruption when(BooleanSupplier asked) {
        return new Interruption(asked);
    }

    public boolean requested() {
        return requested.get() || elsewhere.getAsBoolean();
    }

    /** Lets a run say whether it has completed rounds that a stop in the middle of the next one would lose. */
    public void setUnsaved(boolean unsaved) {
        hasUnsaved = unsaved;
    }

    public boolean hasUnsaved() {
        return hasUnsaved;
    }

    void request(Signal signal) {
        requested.set(true);
        if (!signal.getName().equals("HUP") && ordered.getAndSet(true)) {
            Runtime.getRuntime().halt(ExitCode.INTERRUPTED.code);
        }
    }

    @Override
    public void close() {
        release.run();
    }
}
