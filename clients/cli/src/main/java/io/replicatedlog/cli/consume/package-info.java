/** Passes the entries of a consumer to a web service or a program. */
package io.replicatedlog.cli.consume;
