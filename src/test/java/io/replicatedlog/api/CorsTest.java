package io.replicatedlog.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import io.replicatedlog.system.fixture.ApiDescription.Operation;
import java.io.File;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;

/** A page of another site can use everything that {@code openapi.yaml} describes. */
class CorsTest {

    @Test
    void shouldAllowEveryMethodAndRequestHeaderAndExposeEveryResponseHeader() throws Exception {
        List<Operation> api = ApiDescription.operations()
                .filter(one -> !one.method().equals("OPTIONS")) // a handshake between servers
                .toList();

        assertThat(configured("allowedMethods"))
                .containsAll(api.stream().map(Operation::method).toList());
        assertThat(configured("allowedHeaders"))
                .containsAll(api.stream()
                        .flatMap(one -> one.requestHeaders().stream())
                        .toList())
                .contains("Accept", "Authorization", "Content-Encoding", "Content-Type", "traceparent", "tracestate");
        assertThat(configured("exposeHeaders"))
                .hasSameElementsAs(api.stream()
                        .flatMap(one -> one.responseHeaders().stream())
                        .toList());
    }

    private static List<String> configured(String attribute) throws Exception {
        Element cors = (Element) DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new File("src/main/liberty/config/cors-on.xml"))
                .getElementsByTagName("cors")
                .item(0);
        return List.of(cors.getAttribute(attribute).split(", "));
    }
}
