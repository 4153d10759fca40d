/** The files of {@code init}: an authority, a key for tokens, and a directory for each node. */
package io.replicatedlog.cli.setup;
