/** The routes that append, their body formats, and the forwarding of appends to the primary. */
package io.replicatedlog.api.append;
