package io.replicatedlog.cli.entries;

import io.replicatedlog.backup.Import;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.InputLines;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The events in the input of {@code import}, whose times must be in order and in the past. Not thread-safe. */
public final class DatedLines implements Import.Events {

    private final InputLines input;
    private final int maxMessageBytes;
    private final LongSupplier wallClockMs;
    private final Consumer<String> notes;
    private final InputNotes inputNotes;
    private long number;
    private long newestMs;
    private long newestNumber;
    private boolean hasLeftOutDeletions;

    public DatedLines(InputStream in, int maxMessageBytes, LongSupplier wallClockMs, Consumer<String> notes) {
        this.input = new InputLines(in, ExportedEntry.maxLineBytes(maxMessageBytes));
        this.maxMessageBytes = maxMessageBytes;
        this.wallClockMs = wallClockMs;
        this.notes = notes;
        this.inputNotes = new InputNotes(notes);
    }

    /** @throws CommandFailure with the number of a line that cannot be imported */
    @Override
    public Import.Event next() throws IOException {
        for (String line = read(); line != null; line = read()) {
            String text = line.startsWith("\uFEFF") ? line.substring(1) : line; // cat keeps the mark of each file
            try {
                DatedLine dated = text.isBlank() ? null : DatedLine.parse(text, maxMessageBytes);
                if (dated != null && !leavesOut(dated)) {
                    requireOrder(dated.event().timestamp());
                    return dated.event();
                }
            } catch (IllegalArgumentException e) {
                throw new CommandFailure("Line " + number + ": " + e.getMessage() + ". Nothing was imported");
            }
        }
        return null;
    }

    /** The time of the last event. */
    public long newestMs() {
        return newestMs;
    }

    private String read() throws IOException {
        try {
            String line = input.next();
            if (line != null) {
                number++;
                inputNotes.checkBeginning(line);
            }
            return line;
        } catch (CommandFailure e) {
            input.tooLongLine().ifPresent(inputNotes::checkBeginning);
            throw e;
        } catch (IOException e) {
            throw new IOException("Cannot read the input: " + e.getMessage(), e);
        }
    }

    private boolean leavesOut(DatedLine line) {
        String stream = line.event().stream();
        boolean isDeletion = line.isErased() || Erasure.STREAM.equals(stream) || StreamName.TRIMS.equals(stream);
        if (isDeletion && !hasLeftOutDeletions) {
            hasLeftOutDeletions = true;
            notes.accept("Leaving out erased entries, and the records of erasures and trims, from line " + number
                    + " on, because they refer to the old log");
        }
        return isDeletion || inputNotes.leavesOut(stream);
    }

    private void requireOrder(long timestamp) {
        if (timestamp < newestMs) {
            throw new IllegalArgumentException("Its time, " + Instant.ofEpochMilli(timestamp)
                    + ", is before that of line " + newestNumber + ", " + Instant.ofEpochMilli(newestMs)
                    + "; sort the lines by time");
        }
        if (timestamp > wallClockMs.getAsLong()) {
            throw new IllegalArgumentException("Its time, " + Instant.ofEpochMilli(timestamp)
                    + ", is in the future; check its zone or unit, and this machine's clock");
        }
        newestMs = timestamp;
        newestNumber = number;
    }
}
