package io.replicatedlog.cli.shell;

import io.replicatedlog.syntax.Age;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the value of an option to an {@link Age}. A wrong value is a misuse of the command. */
public class AgeOption implements ITypeConverter<Age> {

    private final Function<String, Age> reader;

    /** Accepts each unit. */
    public AgeOption() {
        this(Age::of);
    }

    private AgeOption(Function<String, Age> reader) {
        this.reader = reader;
    }

    @Override
    public Age convert(String text) {
        try {
            return reader.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** Refuses minutes. */
    public static final class ToKeep extends AgeOption {
        public ToKeep() {
            super(text -> Age.of(text).unambiguous());
        }
    }

    /** Refuses minutes, and accepts {@code forever}. */
    public static final class ToKeepOrForever extends AgeOption {
        public ToKeepOrForever() {
            super(text -> Age.ofOrForever(text).unambiguous());
        }
    }
}
