package io.replicatedlog.log.segments;

/** A record in a segment is damaged. The message names the fault. */
final class DamagedRecordException extends Exception {
    private static final long serialVersionUID = 1L;

    private final long segment;
    private final long offset;
    private final long position;

    /**
     * @param segment the first offset of the segment
     * @param offset of the record
     * @param position of the record in the segment's file, in bytes
     */
    DamagedRecordException(long segment, long offset, long position, String what) {
        super(what);
        this.segment = segment;
        this.offset = offset;
        this.position = position;
    }

    long segment() {
        return segment;
    }

    long offset() {
        return offset;
    }

    long position() {
        return position;
    }
}
