package io.replicatedlog.api.append;

import io.replicatedlog.settings.NodeConfig;
import java.util.function.UnaryOperator;

/**
 * Decodes one format of the body of an append. The routes that append accept every bean of this type. Its class has
 * {@code @Dependent}, its media types in {@code @Consumes}, and its query parameters in {@code @Reads}. Thread-safe.
 */
interface BodyFormat {

    /**
     * @param query returns the value of a parameter; {@code null} if it is absent
     * @throws io.replicatedlog.http.BadRequestProblem if the body is not a valid append
     */
    AppendRequest decode(byte[] body, UnaryOperator<String> query, NodeConfig config);
}
