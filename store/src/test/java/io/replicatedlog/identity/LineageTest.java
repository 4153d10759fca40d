package io.replicatedlog.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineageTest {

    private static final UUID A = new UUID(0, 10);
    private static final UUID B = new UUID(0, 11);
    private static final UUID C = new UUID(0, 12);
    private static final Lineage OF_B = Lineage.NONE.forked(A, 100);

    @Test
    void shouldNameTheLogInWhichAnEntryWasFirstAppended() {
        Lineage ofC = OF_B.forked(B, 150);

        assertThat(LongStream.of(0, 99, 100, 149, 150).mapToObj(offset -> ofC.originOf(offset, C)))
                .containsExactly(A, A, B, B, C);
    }

    @Test
    void shouldLowerEarlierForksWithARestoreBelowThem() {
        Lineage ofC = OF_B.forked(B, 50);

        assertThat(ofC.forkFrom(A)).hasValue(50);
        assertThat(ofC.originOf(50, C)).isEqualTo(C);
    }

    @Test
    void shouldFindWhatTwoLogsShare() {
        assertThat(OF_B.sharedWith(B, OF_B, B)).hasValue(Long.MAX_VALUE);
        assertThat(OF_B.sharedWith(B, Lineage.NONE, A)).hasValue(100);
        assertThat(Lineage.NONE.sharedWith(A, OF_B, B)).hasValue(100);
        assertThat(OF_B.sharedWith(B, Lineage.NONE.forked(A, 70), C))
                .as("siblings")
                .hasValue(70);
        assertThat(OF_B.sharedWith(B, Lineage.NONE, C)).isEmpty();
    }

    @Test
    void shouldReadBothOfItsForms() {
        Lineage ofC = OF_B.forked(B, 150);

        assertThat(ofC).hasToString("100/" + A + ",150/" + B).isEqualTo(Lineage.parse(ofC.toString()));
        assertThat(Lineage.readFrom(
                        ofC.writeTo(ByteBuffer.allocate(ofC.sizeInBytes())).flip()))
                .isEqualTo(ofC);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "5/x", "-1/$", "5/$,", "5/$,4/$"})
    void shouldRefuseOtherText(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> Lineage.parse(text.replace("$", A.toString())));
    }
}
