/**
 * The channel from the primary to a secondary: two long calls that carry many small batches and their acknowledgements.
 * A channel only saves time. Whenever it is missing or fails, the batch travels in a single call.
 */
package io.replicatedlog.channel;
