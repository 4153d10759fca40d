package io.replicatedlog.http;

import io.replicatedlog.runtime.HeapBudget;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Closes the lease of {@link ClientHeap#forResponse} when its request ends, in whichever way. */
@WebFilter(urlPatterns = "/api/*", asyncSupported = true)
public class ResponseLeases extends HttpFilter {
    private static final long serialVersionUID = 1L;

    static final String ATTRIBUTE = HeapBudget.Lease.class.getName();

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try {
            chain.doFilter(request, response);
        } finally {
            if (request.getAttribute(ATTRIBUTE) instanceof HeapBudget.Lease lease) {
                closeAtTheEnd(request, lease);
            }
        }
    }

    private static void closeAtTheEnd(HttpServletRequest request, HeapBudget.Lease lease) {
        try {
            request.getAsyncContext().addListener(new Closing(lease));
        } catch (IllegalStateException ended) {
            lease.close();
        }
    }

    /** The server completes a request also after an error or a timeout. */
    private record Closing(HeapBudget.Lease lease) implements AsyncListener {
        @Override
        public void onComplete(AsyncEvent event) {
            lease.close();
        }

        @Override
        public void onTimeout(AsyncEvent event) {}

        @Override
        public void onError(AsyncEvent event) {}

        @Override
        public void onStartAsync(AsyncEvent event) {}
    }
}
