/** Programs, settings, data and nodes of every release keep working: {@code system-tests/released/README.md} says what is compared. */
package io.replicatedlog.released;
