package io.replicatedlog.cli.setup;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.replicatedlog.syntax.OwnIssuer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.time.Instant;
import java.util.Date;
import java.util.List;

/** The private key that signs tokens. */
public final class TokenKey {

    static final String FILE = "tokens.key";

    private final PrivateKey key;

    /** @param directory of {@code init} */
    public TokenKey(Path directory) throws IOException {
        key = PemText.readKey(directory.resolve(FILE));
    }

    public String sign(String id, String name, List<String> roles, Instant end) throws GeneralSecurityException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .type(JOSEObjectType.JWT)
                        .build(),
                new JWTClaimsSet.Builder()
                        .issuer(OwnIssuer.NAME)
                        .jwtID(id)
                        .subject(name)
                        .claim("groups", roles)
                        .issueTime(Date.from(Instant.now()))
                        .expirationTime(Date.from(end))
                        .build());
        try {
            token.sign(new ECDSASigner(key, Curve.P_256));
        } catch (JOSEException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
        return token.serialize();
    }
}
