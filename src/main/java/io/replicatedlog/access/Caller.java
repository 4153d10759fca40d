package io.replicatedlog.access;

import java.security.Principal;
import java.util.Set;

/**
 * A client whose token is valid. Immutable.
 *
 * @param expiresMs the end of the token, in milliseconds since 1970
 */
public record Caller(String name, Set<String> roles, long expiresMs) implements Principal {

    @Override
    public String getName() {
        return name;
    }
}
