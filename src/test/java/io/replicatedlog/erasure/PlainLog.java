package io.replicatedlog.erasure;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The model of {@link ErasureModelTest}: the messages that were ever appended, and what has become of each. */
final class PlainLog {

    /** A message, whose text occurs nowhere else but in its copies. */
    static final class Message {
        final long offset;
        final String stream;
        final String text;

        /** The entry that this record of a consumer copies; {@code null} for any other message. */
        final Message original;

        /** The end of the log before the step that has erased the message. */
        long erasedAt = Long.MAX_VALUE;

        /** Whether the present archive got the message with its text. */
        boolean isArchived;

        Message(long offset, String stream, String text, Message original) {
            this.offset = offset;
            this.stream = stream;
            this.text = text;
            this.original = original;
        }

        boolean isErased() {
            return erasedAt < Long.MAX_VALUE;
        }

        boolean isProtected() {
            return stream.startsWith("audit-");
        }

        boolean expires() {
            return List.of("a", "au-1", "audit-debug", "mail-1", "mail-legal").contains(stream);
        }
    }

    final List<Message> messages = new ArrayList<>();

    void erase(Predicate<Message> isSelected, long logEnd) {
        for (Message message : messages) {
            if (!message.isErased()
                    && (isSelected.test(message) || message.original != null && message.original.isErased())) {
                message.erasedAt = logEnd;
            }
        }
    }

    List<Message> where(Predicate<Message> test) {
        return messages.stream().filter(test).toList();
    }
}
