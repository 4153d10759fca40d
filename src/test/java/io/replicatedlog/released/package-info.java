/** Programs, settings, data and nodes of every release keep working: {@code src/test/released/README.md} says what is compared. */
package io.replicatedlog.released;
