package io.replicatedlog.process;

import java.util.Locale;
import java.util.ResourceBundle;

/** The version of this release, which the build writes into a resource. */
public final class ProductVersion {

    public static final String TEXT = ResourceBundle.getBundle("io.replicatedlog.runtime.release", Locale.ROOT)
            .getString("version");

    private ProductVersion() {}
}
