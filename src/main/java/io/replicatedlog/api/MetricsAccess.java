package io.replicatedlog.api;

import io.replicatedlog.access.Rights;
import io.replicatedlog.metrics.HiddenNames;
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
 * Applies this node's access control to {@code /metrics}, which a web application of the server serves. The Servlet API adds no filter to a
 * running application, so this class calls Open Liberty's own objects, by reflection. If that fails, the node does not start.
 */
@WebListener
public class MetricsAccess implements ServletContextListener {

    private static final String PATH = "/metrics";

    /** The server creates this listener before the node has checked its settings. */
    @Inject
    private Instance<NodeConfig> config;

    @Inject
    private ClientAccess access;

    @Override
    public void contextInitialized(ServletContextEvent started) {
        ServletContext metrics = started.getServletContext().getContext(PATH);
        if (metrics == null || !PATH.equals(metrics.getContextPath())) {
            throw new IllegalStateException("The server has no application at " + PATH);
        }
        if (metrics.getAttribute(MetricsAccess.class.getName())
                == null) { // dev mode starts this application again and again
            add(metrics, new LocalHosts(config.get()), new NameFilter(access.optionalRights(), new HiddenNames()));
            metrics.setAttribute(MetricsAccess.class.getName(), true);
        }
    }

    private static void add(ServletContext context, Filter... filters) {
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
            throw new IllegalStateException("Cannot protect " + PATH + " in this version of Open Liberty", e);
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
