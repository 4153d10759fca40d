package io.replicatedlog.storage;

import static java.util.logging.Level.FINE;

import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.util.Optional;
import java.util.logging.Logger;

/** A {@link Note} in a small file, which is replaced atomically. */
record NoteFile(Disk disk, String name) implements Note {

    private static final Logger LOG = Logger.getLogger(NoteFile.class.getName());

    @Override
    public Optional<String> load() {
        try {
            return disk.read(name).flatMap(CheckedText::decode);
        } catch (IOException e) {
            LOG.log(FINE, "Cannot read " + disk.locate(name), e);
            return Optional.empty();
        }
    }

    @Override
    public void store(String text) {
        try {
            disk.replace(name, CheckedText.encode(text));
        } catch (IOException e) {
            LOG.log(FINE, "Cannot write " + disk.locate(name), e);
        }
    }
}
