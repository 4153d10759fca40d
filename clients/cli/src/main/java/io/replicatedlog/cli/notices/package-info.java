/** Generates the third-party notices during the build. No command uses it. */
package io.replicatedlog.cli.notices;
