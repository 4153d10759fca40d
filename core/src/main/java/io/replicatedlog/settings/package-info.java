/**
 * The configuration of a node: reads it, validates it, and checks the files and ports that it names.
 *
 * <p>Start with {@link io.replicatedlog.settings.NodeConfig}. Page: {@code docs/reference/configuration.md}.
 */
package io.replicatedlog.settings;
