/** Gives the tests of an application a real log: {@link io.replicatedlog.junit.LogExtension}. */
package io.replicatedlog.junit;
