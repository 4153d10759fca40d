/**
 * Erases entries. The primary appends an erasure ({@code ErasureRequests}, {@code Expiry}). Each node hides the messages from
 * readers ({@code reading.ShownRecords}), and then removes them from its files ({@code Eraser}).
 */
package io.replicatedlog.erasure;
