package io.replicatedlog.client;

import java.util.regex.Pattern;

/**
 * The entries of a {@link Feed}, as requests name them.
 *
 * @param path ends where a further parameter can follow
 * @param isStream true for one stream
 */
record Selection(String path, boolean isStream) {

    static final Selection WHOLE_LOG = new Selection("/api/v1/entries?", false);

    private static final Pattern NAME = Pattern.compile("(?!\\.{1,2}$)[A-Za-z0-9_.~:-]{1,200}");
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9_.~:-]{0,200}\\*");

    /**
     * @param streams a name, or a prefix and an asterisk
     * @throws IllegalArgumentException if it is neither
     */
    static Selection of(String streams) {
        return PREFIX.matcher(streams).matches()
                ? new Selection(WHOLE_LOG.path + "prefix=" + streams.replace("*", "&"), false)
                : new Selection("/api/v1/streams/" + requireName(streams) + "?", true);
    }

    Selection withErased() {
        return with("erased=show&");
    }

    Selection withErasures() {
        return with("erasures=show&");
    }

    private Selection with(String parameter) {
        return path.contains(parameter) || equals(WHOLE_LOG) ? this : new Selection(path + parameter, isStream);
    }

    /** @throws IllegalArgumentException if the log does not accept the name of a stream */
    static String requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("Invalid name of a stream \"" + name
                    + "\": expected 1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :, but not . or .."
                    + (name.contains("*") ? "; only a prefix has a *, as its last character" : ""));
        }
        return name;
    }
}
