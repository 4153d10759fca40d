package io.replicatedlog.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenPlaceTest {

    private static final Map<String, String> COOKIES = Map.of("Bearer", "default-cookie", "jwt", "named-cookie");

    /** The credentials of Basic are {@code user:name:abc}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                          |       | Bearer abc                 | abc
                          |       | bearer   abc               | abc
                          |       | abc                        | abc
                          |       | Basic dXNlcjpuYW1lOmFiYw== | abc
                          |       | Basic !                    |
                          |       | Digest abc                 |
                          |       | Bearer                     |
                          |       |                            |
            Authorization | jwt   | Bearer abc                 | abc
            Authorization | jwt   |                            |
            Cookie        |       | Bearer abc                 | abc
            Cookie        |       | Basic dXNlcjpuYW1lOmFiYw== | default-cookie
            Cookie        |       | Bearer                     | default-cookie
            cookie        | jwt   |                            | named-cookie
            Cookie        | other | Bearer abc                 | abc
            Cookie        | other | Basic dXNlcjpuYW1lOmFiYw== | abc
            Cookie        | other |                            |
            """)
    void shouldTakeTheTokenFromTheHeaderOrTheConfiguredCookie(
            String header, String cookie, String authorization, String token) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "mp.jwt.verify.issuer",
                "replicated-log",
                "mp.jwt.verify.publickey.location",
                "https://issuer.example/keys"));
        settings.put("mp.jwt.token.header", header);
        settings.put("mp.jwt.token.cookie", cookie);
        TokenPlace place = new TokenSettings(name -> Optional.ofNullable(settings.get(name))).tokenPlace();

        Supplier<String> found =
                () -> place.token(Optional.ofNullable(authorization), name -> Optional.ofNullable(COOKIES.get(name)));

        if (token == null) {
            assertThatThrownBy(found::get).hasMessageStartingWith("Send a valid token");
        } else {
            assertThat(found.get()).isEqualTo(token);
        }
    }
}
