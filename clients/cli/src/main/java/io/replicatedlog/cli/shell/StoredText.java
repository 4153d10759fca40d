package io.replicatedlog.cli.shell;

import io.replicatedlog.backup.FileNames;
import picocli.CommandLine.ITypeConverter;

/** Refuses an argument that the locale has garbled, for options whose text is stored for ever, or is searched for. */
public final class StoredText implements ITypeConverter<String> {

    @Override
    public String convert(String argument) {
        return FileNames.text(argument);
    }
}
