package io.replicatedlog.secondary;

import io.replicatedlog.log.Log;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Hooks into the calls of a log: a test can run the actions of another thread in the middle of a call. */
final class HookedLog implements InvocationHandler {

    private final Log target;
    private Runnable everywhere = () -> {};
    private Runnable beforeForce = () -> {};
    private Runnable afterForce = () -> {};

    HookedLog(Log target) {
        this.target = target;
    }

    /** The log that runs the hooks. */
    Log log() {
        return (Log) Proxy.newProxyInstance(Log.class.getClassLoader(), new Class<?>[] {Log.class}, this);
    }

    /** The log without the hooks. */
    Log target() {
        return target;
    }

    /** Runs the hook before and after every call from now on. */
    void everywhere(Runnable hook) {
        everywhere = hook;
    }

    /** Runs the hook once, before the next force. */
    void beforeForce(Runnable hook) {
        beforeForce = () -> {
            beforeForce = () -> {};
            hook.run();
        };
    }

    /** Runs the hook once, after the next force. */
    void afterForce(Runnable hook) {
        afterForce = () -> {
            afterForce = () -> {};
            hook.run();
        };
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        boolean isForce = method.getName().equals("force");
        if (isForce) {
            beforeForce.run();
        }
        everywhere.run();
        try {
            Object result = method.invoke(target, arguments);
            everywhere.run();
            if (isForce) {
                afterForce.run();
            }
            return result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
