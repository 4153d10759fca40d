/** The routes that append, their body formats, and the one way of all appends: {@code Appends}. */
package io.replicatedlog.api.append;
