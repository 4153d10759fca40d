package io.replicatedlog.system.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.Gate;
import io.replicatedlog.released.ReleasedList;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The packages for Python and Node still export all that those of the last release did. The module map makes every export public API. */
@OutsidePrograms
@Gate
class ReleasedExportsIT {

    @BeforeAll
    static void needPackages() {
        assumeTrue(Files.isDirectory(Path.of("target/packages")), "needs .ci/clients build");
    }

    @Test
    void shouldStillHaveEveryExportOfThePythonPackage() {
        List<String> exports =
                printedBy(Program.python() + " -B clients/python/tests/exports.py target/packages/*.whl");

        ReleasedList.assertStillThere("python-exports.txt", exports, line -> true);
    }

    @Test
    void shouldStillHaveEveryExportOfTheNodePackage() {
        List<String> exports = printedBy("node clients/node/test/exports.js target/packages/*.tgz");

        ReleasedList.assertStillThere("node-exports.txt", exports, line -> true);
    }

    private static List<String> printedBy(String command) {
        return new Program("sh", "-c", command).output().lines().toList();
    }
}
