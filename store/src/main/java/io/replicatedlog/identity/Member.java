package io.replicatedlog.identity;

import java.net.URI;
import java.util.List;

/**
 * A node of this cluster, identified by its URL. Its node id, which identifies its storage, comes with its answers.
 *
 * @param url where other nodes call it
 */
public record Member(URI url) {

    /** Creates a member for each URL, in the same order. */
    public static List<Member> of(List<URI> urls) {
        return urls.stream().map(Member::new).toList();
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
