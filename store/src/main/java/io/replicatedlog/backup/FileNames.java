package io.replicatedlog.backup;

import java.nio.file.Path;

/**
 * Turns an operator's argument into a path. Java decodes names with the character set of the locale, and replaces bytes that
 * this set lacks. Such a name leads to another file, and so does every relative path in such a working directory.
 */
public final class FileNames {

    private static final char REPLACEMENT = '\uFFFD';

    private FileNames() {}

    /** An argument is not valid in the locale. The message names the cure. */
    public static final class UndecodableException extends IllegalArgumentException {

        private static final long serialVersionUID = 1;

        private UndecodableException(String what) {
            super(what + " is not valid in the locale's character set, " + System.getProperty("sun.jnu.encoding")
                    + "; set LC_ALL=C.UTF-8, and use UTF-8");
        }
    }

    /** @throws UndecodableException if Java would use another file */
    public static Path path(String name) {
        if (name.indexOf(REPLACEMENT) >= 0) {
            throw new UndecodableException("The name of " + name);
        }
        Path path = Path.of(name);
        if (!path.isAbsolute() && System.getProperty("user.dir").indexOf(REPLACEMENT) >= 0) {
            throw new UndecodableException("The name of the working directory");
        }
        return path;
    }

    /**
     * Checks an argument that is stored as text.
     *
     * @throws UndecodableException if Java has replaced some of its bytes
     */
    public static String text(String argument) {
        if (argument.indexOf(REPLACEMENT) >= 0) {
            throw new UndecodableException("The text " + argument);
        }
        return argument;
    }
}
