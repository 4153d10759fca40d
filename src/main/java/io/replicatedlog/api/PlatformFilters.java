package io.replicatedlog.api;

import io.replicatedlog.access.Rights;
import io.replicatedlog.metrics.HiddenNames;
import io.replicatedlog.reading.TooManyReadersException;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.settings.NodeConfig;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.annotation.WebListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.util.function.Function;

/**
 * Applies this node's access control and a budget of heap to {@code /metrics} and {@code /openapi}, which the server serves. The Servlet API adds no filter to a
 * running application, so this class calls Open Liberty's own objects, by reflection. If that fails, the node does not start.
 */
@WebListener
public class PlatformFilters implements ServletContextListener {

    /** The heap of either response, with its copies. */
    private static final long PAGE_BYTES = 2 << 20;

    /** Apart from that for clients, so that monitoring works under overload. */
    private final HeapBudget heap = new HeapBudget(16 * PAGE_BYTES);

    /** The server creates this listener before the node has checked its settings. */
    @Inject
    private Instance<NodeConfig> config;

    @Inject
    private ClientAccess access;

    @Override
    public void contextInitialized(ServletContextEvent started) {
        ServletContext application = started.getServletContext();
        add(
                application,
                "/metrics",
                new LocalHosts(config.get()),
                new LeaseFilter(heap, "metrics"),
                new NameFilter(access.optionalRights(), new HiddenNames()));
        add(application, "/openapi", new LeaseFilter(heap, "openapi"));
    }

    private static void add(ServletContext application, String path, Filter... filters) {
        ServletContext context = application.getContext(path);
        if (context == null || !path.equals(context.getContextPath())) {
            throw new IllegalStateException("The server has no application at " + path);
        }
        if (context.getAttribute(PlatformFilters.class.getName()) != null) {
            return; // dev mode starts this application again and again
        }
        context.setAttribute(PlatformFilters.class.getName(), true);
        try {
            Method create = context.getClass().getMethod("createFilterConfig", String.class);
            for (Filter filter : filters) {
                Object settings = create.invoke(context, filter.getClass().getName());
                settings.getClass().getMethod("setFilter", Filter.class).invoke(settings, filter);
                settings.getClass()
                        .getMethod("setDispatchType", DispatcherType[].class)
                        .invoke(settings, (Object) new DispatcherType[] {DispatcherType.REQUEST});
                context.getClass()
                        .getMethod("addMappingFilter", String.class, create.getReturnType())
                        .invoke(context, "/*", settings);
            }
            Object chain = context.getClass().getMethod("getFilterManager").invoke(context);
            chain.getClass().getMethod("init").invoke(chain);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot protect " + path + " in this version of Open Liberty", e);
        }
    }

    /** The server builds the whole page for each request, and keeps it until the client has read it. */
    private record LeaseFilter(HeapBudget heap, String owner) implements Filter {
        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            try (HeapBudget.Lease lease = heap.lease(owner)) {
                if (lease.resize(PAGE_BYTES)) {
                    chain.doFilter(request, response);
                } else {
                    ProblemMapper.problem(TooManyReadersException.ofMemory()).writeTo((HttpServletResponse) response);
                }
            }
        }
    }

    /** Holds no proxy of a bean, because those work only on this application's threads. */
    private record NameFilter(Function<HttpServletRequest, Rights> rights, HiddenNames names) implements Filter {
        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            Rights reader = rights.apply((HttpServletRequest) request);
            HeldResponse held = new HeldResponse((HttpServletResponse) response);
            chain.doFilter(request, held);
            response.getWriter().write(names.hide(held.text.toString(), reader));
        }
    }

    /** Keeps the text back, and drops the headers with which the server would let every website read it. */
    private static final class HeldResponse extends HttpServletResponseWrapper {

        private final StringWriter text = new StringWriter();

        private HeldResponse(HttpServletResponse response) {
            super(response);
        }

        @Override
        public PrintWriter getWriter() {
            return new PrintWriter(text);
        }

        @Override
        public ServletOutputStream getOutputStream() {
            throw new IllegalStateException("Only text can be filtered");
        }

        @Override
        public void addHeader(String name, String value) {
            if (!isOfCors(name)) {
                super.addHeader(name, value);
            }
        }

        @Override
        public void setHeader(String name, String value) {
            if (!isOfCors(name)) {
                super.setHeader(name, value);
            }
        }

        private static boolean isOfCors(String header) {
            return header.startsWith("Access-Control-");
        }
    }
}
