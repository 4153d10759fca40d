/** Programs that follow the manual of the last release keep working: {@code system-tests/released/README.md} says what is compared. */
package io.replicatedlog.released;
