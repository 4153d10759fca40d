/**
 * The parts that the layers for CDI and Spring share: the settings {@code replicatedlog.*}, and the jobs that they switch on. Applications need none of these
 * classes. Page: {@code docs/reference/service-settings.md}.
 */
package io.replicatedlog.client.service;
