package io.replicatedlog;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;

/** Selects the product's classes. */
public final class WithoutTests implements ImportOption {

    @Override
    public boolean includes(Location location) {
        return !location.contains("fixtures") && Predefined.DO_NOT_INCLUDE_TESTS.includes(location);
    }
}
