package io.replicatedlog.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class CheckpointTest {

    private static final String VERIFIER = "example.com/orders+cc7f9444+AZDoDvIYJqzC79wXt/SFYPjNLWpp5RuLz26CDNFPoI47";

    /** Signed with OpenSSL. No byte of it may change. */
    private static final String WITH_FORKS_1 = """
            example.com/orders
            3
            LXEWQrcmsEQBYnyp+6wy9chTD7GQPMTbAiWHF5IaSIE=
            forks/v1 37c8b91e-998c-404b-81a0-195d62e4e3f2 3/3e3ee8d6-8952-4ef6-b098-0e99350533df

            — example.com/orders zH+URLP/dAN2kKhAhtrAHIM0cTZ/94ewYGZPvuyXIick6r72Otmz24S1+lY0mNG2Eqa0cRUoWmlenTinUf67G1kkIA4=
            """;

    @Test
    void shouldReadAndWriteVersion1OfTheLineOfForks() {
        Checkpoint stored = Checkpoint.open(WITH_FORKS_1, VerifierKey.ofArgument(VERIFIER), "The fixture");

        assertThat(stored.forks().lines())
                .containsExactly("fork at offset 3: log 37c8b91e-998c-404b-81a0-195d62e4e3f2"
                        + " was restored from log 3e3ee8d6-8952-4ef6-b098-0e99350533df");
        assertThat(stored.forks().signedText()).isEqualTo(stored.extension());
    }

    @Test
    void shouldRejectALaterVersion() {
        assertThatThrownBy(() -> Forks.parseSigned(WITH_FORKS_1.replace("forks/v1", "forks/v2")))
                .hasMessageContaining("use a newer release");
    }
}
