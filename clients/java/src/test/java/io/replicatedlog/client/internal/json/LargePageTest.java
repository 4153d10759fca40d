package io.replicatedlog.client.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LargePageTest {

    @Test
    void shouldParseAsMuchAsAPageMayHave() {
        String page = "{\"message\":\"" + "x".repeat(17 << 20) + "\"}";

        assertThat(ClientJson.object(page).getString("message").length()).isEqualTo(17 << 20);
        assertThat(ClientJson.structure(page).isPresent()).isTrue();
    }
}
