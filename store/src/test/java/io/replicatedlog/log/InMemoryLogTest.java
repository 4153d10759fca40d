package io.replicatedlog.log;

import org.junit.jupiter.api.Nested;

class InMemoryLogTest extends LogContract {

    @Override
    protected Log create() {
        return new InMemoryLog(Long.MAX_VALUE);
    }

    @Override
    protected Log createSmall() {
        return new InMemoryLog(100_000);
    }

    @Nested
    class StartTest extends LogStartContract {

        @Override
        protected Log create() {
            return InMemoryLogTest.this.create();
        }
    }

    @Nested
    class ModelTest extends LogModelContract {

        @Override
        protected Log create() {
            return InMemoryLogTest.this.create();
        }

        @Override
        protected Log reopen(Log log) {
            return log;
        }
    }

    @Nested
    class ConcurrencyTest extends LogConcurrencyContract {

        @Override
        protected Log create() {
            return InMemoryLogTest.this.create();
        }
    }
}
