/** Reads the node's settings from MicroProfile Config, and checks its ports and files. */
package io.replicatedlog.configuration;
