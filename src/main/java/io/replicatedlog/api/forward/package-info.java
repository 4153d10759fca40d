/** Sends the appends that reach a secondary on to the primary. */
package io.replicatedlog.api.forward;
