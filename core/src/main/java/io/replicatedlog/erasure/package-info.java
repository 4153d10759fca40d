/**
 * Erases entries. The primary appends an erasure ({@code ErasureRequests}, {@code Expiry}), also for the copies that consumers have
 * made ({@code FailedCopies}, {@code LateCopies}). Each node hides the messages from readers
 * ({@code reading.ShownRecords}), and then removes them from its files ({@code Eraser}).
 */
package io.replicatedlog.erasure;
