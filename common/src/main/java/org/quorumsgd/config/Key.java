package org.quorumsgd.config;

import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One configuration key: its name, type and bound, default, unit and meaning, declared once in {@link Keys}. */
public final class Key<T> {
    private final String name;
    private final ValueType<T> type;
    private final T defaultValue;
    private final List<Belonging> belongings = new ArrayList<>();
    /** What follows is said where the key is declared, and stays. */
    private String unit = "";

    private String text = "";
    private boolean free;
    private boolean kept;
    private @Nullable Belonging need;

    Key(String name, ValueType<T> type, T defaultValue) {
        this.name = name;
        this.type = type;
        this.defaultValue = defaultValue;
    }

    Key<T> unit(String given) {
        unit = given;
        return this;
    }

    Key<T> text(String given) {
        text = given;
        return this;
    }

    /** Says that it is about how long a run is, what is written or how it is kept safe: whatever its value, no round has other bits. */
    Key<T> free() {
        free = true;
        return this;
    }

    /** Says that a run keeps the value that it began with, and ignores another one when it is resumed. */
    Key<T> kept() {
        kept = true;
        return free();
    }

    boolean isKept() {
        return kept;
    }

    /** Says with which values of another key this one has an effect; one that is set and has none is warned of. */
    @SafeVarargs
    final <C> Key<T> onlyWith(Key<C> choice, C... values) {
        return with(Belonging.to(choice, values));
    }

    /** The same by a condition. */
    <C> Key<T> where(Key<C> choice, Predicate<C> values) {
        return with(Belonging.where(choice, values));
    }

    /** Says besides that there it has to be given. */
    @SafeVarargs
    final <C> Key<T> neededWith(Key<C> choice, C... values) {
        need = Belonging.to(choice, values);
        return with(need);
    }

    Key<T> with(Belonging belonging) {
        belongings.add(belonging);
        return this;
    }

    Stream<Belonging> belongings() {
        return belongings.stream();
    }

    /** What it has to be given with, or null for a key that may always be left out. */
    @Nullable
    Belonging need() {
        return need;
    }

    /** The full path, such as {@code coupling.gain}. */
    public String name() {
        return name;
    }

    public T defaultValue() {
        return defaultValue;
    }

    /** The unit of the value; empty when it has none. */
    public String unit() {
        return unit;
    }

    /** What the key does, in one line. */
    public String text() {
        return text;
    }

    public ValueKind kind() {
        return type.kind();
    }

    /** Whether no round has other bits for another value, so that a resumed run may change it. */
    public boolean isFree() {
        return free;
    }

    /** What a value must be, as in "a finite number >= 0". */
    public String expected() {
        return type.expected();
    }

    /** The part of the name before the last point; empty for a key at the top. */
    String section() {
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }

    String nameInSection() {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** Whether its section is itself a key, whose value a value of this one replaces. */
    boolean replacesSection() {
        return Keys.find(section()).isPresent();
    }

    boolean isText() {
        return type.isText();
    }

    Optional<T> read(ConfigValue value) {
        return type.read(value);
    }

    @Nullable
    Object json(T value) {
        return type.json(value);
    }

    @Override
    public String toString() {
        return name;
    }
}
