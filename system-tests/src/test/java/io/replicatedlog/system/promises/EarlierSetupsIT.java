package io.replicatedlog.system.promises;

import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.Alone;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The setups of the releases before the last one. */
@ParameterizedClass
@MethodSource("releases")
@Alone
class EarlierSetupsIT extends ReleasedSetupContract {

    @Parameter
    private Release release;

    static Stream<Release> releases() {
        return Release.WITH_ERASURES.andLater().filter(release -> release != Release.last());
    }

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void startNode(@TempDir Path parent) throws Exception {
        start(release, Files.createDirectory(parent.resolve(release.toString())));
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void stopNode() {
        stop();
    }
}
