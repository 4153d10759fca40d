package io.replicatedlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecoveryPermissionTest {

    private static final OptionalInt ALONE = OptionalInt.of(0);

    private final SimulatedDisk disk = new SimulatedDisk();

    private RecoveryPermission start(OptionalInt configured) {
        disk.crash(new Random(1));
        return new RecoveryPermission(configured, Optional.of(disk));
    }

    @Test
    void shouldHoldUntilItIsUsedAndAgainAfterAStartWithoutTheSetting() {
        assertThat(start(ALONE).answers()).isEqualTo(ALONE);
        RecoveryPermission permission = start(ALONE);
        assertThat(permission.answers()).isEqualTo(ALONE);

        permission.use();

        assertThat(permission.answers()).isEmpty();
        assertThat(start(ALONE).answers()).isEmpty();
        assertThat(start(OptionalInt.of(1)).isUsed()).isTrue();
        assertThat(start(OptionalInt.empty()).isUsed()).isFalse();
        assertThat(start(ALONE).answers()).isEqualTo(ALONE);
    }

    @Test
    void shouldStoreNothingWithoutTheSetting() {
        start(OptionalInt.empty()).use();

        assertThat(disk.list()).isEmpty();
    }

    @Test
    void shouldFailIfTheUseCannotBeStored() {
        RecoveryPermission permission = start(ALONE);
        disk.failAfter(0);

        assertThatThrownBy(permission::use).isInstanceOf(StorageException.class).hasMessageContaining("disk/recovery");
        assertThat(permission.answers()).isEqualTo(ALONE);
    }
}
