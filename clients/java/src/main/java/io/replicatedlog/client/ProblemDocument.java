package io.replicatedlog.client;

/**
 * The error in the answer of a node.
 *
 * @param type the type without the prefix that all types share; empty if the answer had none
 * @param isNothingAppended true if the request certainly stored nothing
 * @param start the start of the log; -1 if the answer did not contain the start
 * @param end the end of the log; -1 if the answer did not contain the end
 * @param stream the stream whose condition does not hold; empty if the answer named none
 */
record ProblemDocument(
        int status, String type, String detail, boolean isNothingAppended, long start, long end, String stream) {

    @Override
    public String toString() {
        return status + " " + detail;
    }
}
