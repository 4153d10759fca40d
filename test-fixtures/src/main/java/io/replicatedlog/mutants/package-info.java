/** Plants a fault in a copy of the product, and checks that a test finds it. */
package io.replicatedlog.mutants;
