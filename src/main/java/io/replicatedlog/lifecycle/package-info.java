/** The start and the stop of a node in its server. */
package io.replicatedlog.lifecycle;
