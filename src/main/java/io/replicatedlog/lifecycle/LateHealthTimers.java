package io.replicatedlog.lifecycle;

import java.io.PrintStream;

/**
 * Keeps a bug of Open Liberty out of the output of a clean stop. A timer of its file-based health checks can fire after the health
 * service has stopped, and then dies with a stack trace that looks like a crash. Any other uncaught failure is printed as usual.
 *
 * <p>This class uses no other class of the application, because it runs when the application has stopped.
 */
final class LateHealthTimers implements Thread.UncaughtExceptionHandler {

    private static final String HEALTH_SERVICE = "io.openliberty.microprofile.health";

    private final PrintStream errors;

    LateHealthTimers(PrintStream errors) {
        this.errors = errors;
    }

    /** Call it only when the process ends. A handler that an operator's agent has set stays in place. */
    static void silence() {
        if (Thread.getDefaultUncaughtExceptionHandler() == null) {
            Thread.setDefaultUncaughtExceptionHandler(new LateHealthTimers(System.err));
        }
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        if (!isLateTimer(failure)) {
            errors.print("Exception in thread \"" + thread.getName() + "\" ");
            failure.printStackTrace(errors);
        }
    }

    private static boolean isLateTimer(Throwable failure) {
        StackTraceElement[] frames = failure.getStackTrace();
        return failure instanceof NullPointerException
                && frames.length > 0
                && frames[0].getClassName().startsWith(HEALTH_SERVICE)
                && "java.util.TimerThread".equals(frames[frames.length - 1].getClassName());
    }
}
