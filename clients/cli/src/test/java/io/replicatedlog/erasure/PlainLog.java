package io.replicatedlog.erasure;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

        /** Whether the message was erased before its seal, so that the evidence has no hash of it. */
        boolean isSealedBlank;

        /** Only an old log has the message, and expiry may have erased it. Expiry knows only the streams of the present log. */
        boolean isInDoubt;

        Message(long offset, String stream, String text, Message original) {
            this.offset = offset;
            this.stream = stream;
            this.text = text;
            this.original = original;
        }

        boolean isErased() {
            return erasedAt < Long.MAX_VALUE;
        }

        /** A copy can stay in the log after a trim has taken its original. */
        boolean isOrCopies(Predicate<Message> isSelected) {
            return isSelected.test(this) || original != null && original.isOrCopies(isSelected);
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

    /** Goes back to an end between two steps. Returns the log as it was until now. */
    PlainLog restore(long until) {
        PlainLog old = new PlainLog();
        Map<Message, Message> twins = new HashMap<>();
        for (Message message : messages) {
            Message twin = new Message(message.offset, message.stream, message.text, twins.get(message.original));
            twin.erasedAt = message.erasedAt;
            twins.put(message, twin);
            old.messages.add(twin);
            message.erasedAt = message.erasedAt < until ? message.erasedAt : Long.MAX_VALUE;
        }
        messages.removeIf(message -> message.offset >= until);
        return old;
    }

    /** Applies the expiry of the log that was restored from this one. */
    void expireInSuccessor(long fork) {
        erase(message -> message.expires() && message.offset < fork, fork);
        messages.forEach(message ->
                message.isInDoubt = message.expires() || message.original != null && message.original.isInDoubt);
    }

    List<Message> where(Predicate<Message> test) {
        return messages.stream().filter(test).toList();
    }
}
