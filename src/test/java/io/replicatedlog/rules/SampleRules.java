package io.replicatedlog.rules;

import io.replicatedlog.settings.NodeConfig;

/** Creates the rules of a node without a container. */
public final class SampleRules {

    private SampleRules() {}

    public static NodeRules of(NodeConfig config) {
        return new NodeRules(config);
    }
}
