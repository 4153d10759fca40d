package io.replicatedlog;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;

/** Selects the classes of the server and the client. The commands are on the class path only for tests. */
public final class WithoutTests implements ImportOption {

    @Override
    public boolean includes(Location location) {
        return !location.contains("/io/replicatedlog/cli/")
                && !location.contains("/io/replicatedlog/postgres/")
                && !location.contains("fixtures")
                && Predefined.DO_NOT_INCLUDE_TESTS.includes(location);
    }
}
