/** The routes that only other nodes call. */
package io.replicatedlog.api.peer;
