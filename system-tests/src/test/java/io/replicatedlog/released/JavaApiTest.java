package io.replicatedlog.released;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.Predefined;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Programs that use the Java client or its extension for JUnit compile and run as with the last release. An addition that would break programs, such as another
 * component of a record, changes an existing line of the list.
 */
@Tag("slow")
class JavaApiTest {

    private static final String ROOT = "io.replicatedlog.";
    private static final String CLIENT = ROOT + "client";

    @Test
    void shouldStillHaveEveryPublicClassAndMember() {
        ReleasedList.assertStillThere("java-api.txt", api(CLIENT), Manual::showsPackagesOf);
    }

    @Test
    void shouldStillHaveTheExtensionForJUnit() {
        ReleasedList.assertStillThere("junit-api.txt", api(ROOT + "junit"), Manual::showsPackagesOf);
    }

    @Test
    void shouldStillHaveTheInboxAndTheTypedOutbox() {
        ReleasedList.assertStillThere("inbox-api.txt", api(ROOT + "postgres.messaging"), Manual::showsPackagesOf);
    }

    private static List<String> api(String root) {
        return PublicApi.of(
                new ClassFileImporter()
                        .withImportOption(Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages(root),
                JavaApiTest.class.getClassLoader());
    }
}
