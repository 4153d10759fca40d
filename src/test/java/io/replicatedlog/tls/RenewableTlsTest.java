package io.replicatedlog.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Test;

class RenewableTlsTest {

    /** Clients keep the context or its socket factory as long as the node runs. */
    @Test
    void shouldUseTheCurrentContextForEachConnection() throws GeneralSecurityException, IOException {
        SSLContext old = context("TLSv1.2");
        AtomicReference<SSLContext> current = new AtomicReference<>(old);
        SSLContext kept = RenewableTls.context(current::get);
        SSLSocketFactory sockets = kept.getSocketFactory();
        assertThat(protocols(sockets)).doesNotContain("TLSv1.3");

        current.set(context("TLSv1.3"));

        assertThat(protocols(sockets)).contains("TLSv1.3");
        assertThat(kept.createSSLEngine("localhost", 1).getEnabledProtocols()).contains("TLSv1.3");
        assertThat(kept.getClientSessionContext())
                .isSameAs(current.get().getClientSessionContext())
                .isNotSameAs(old.getClientSessionContext());
    }

    private static String[] protocols(SSLSocketFactory sockets) throws IOException {
        try (Socket socket = sockets.createSocket()) {
            return ((SSLSocket) socket).getEnabledProtocols();
        }
    }

    private static SSLContext context(String protocol) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance(protocol);
        context.init(null, null, null);
        return context;
    }
}
