package io.replicatedlog.access;

import java.util.Set;

/**
 * A client whose token is valid. Immutable.
 *
 * @param rolesClaim the claim in which the node has looked for the roles
 * @param tokenId see {@link TokenId}
 * @param expiresMs the end of the token, in milliseconds since 1970
 */
public record Caller(
        String name, Set<String> roles, String rolesClaim, Rights rights, String tokenId, long expiresMs) {}
