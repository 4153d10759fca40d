package io.replicatedlog.system.promises;

import io.replicatedlog.Gate;
import io.replicatedlog.released.Release;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The setup of the last release. {@link EarlierSetupsIT} has the others, outside the gate. */
@Gate
class ReleasedSetupIT extends ReleasedSetupContract {

    @BeforeAll
    void startNode(@TempDir Path folder) throws Exception {
        start(Release.last(), folder);
    }

    @AfterAll
    void stopNode() {
        stop();
    }
}
