/**
 * Requests and answers, their way over HTTP, and the choice of the next node.
 * Not exported: any release may change this package.
 */
package io.replicatedlog.client.internal.http;
