package io.replicatedlog.postgres.cdi;

import io.replicatedlog.postgres.messaging.Transactions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.control.ActivateRequestContext;

/** Activates the request context, which a consumer's thread lacks. */
@ApplicationScoped
class RequestScope {
    @ActivateRequestContext
    public void run(Transactions.Work work) throws Exception {
        work.run();
    }
}
