/** The syntax of stream names, ages, erasures, tokens, text encodings and PEM files, which the server and the clients share. */
package io.replicatedlog.syntax;
