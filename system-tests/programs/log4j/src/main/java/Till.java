import org.apache.logging.log4j.LogManager;

/** Logs a line and an exception. */
public final class Till {

    private Till() {}

    public static void main(String[] arguments) {
        LogManager.getLogger("shop").info("Zoë paid");
        LogManager.getLogger("shop").error("order-18 failed", new IllegalStateException("no stock"));
    }
}
