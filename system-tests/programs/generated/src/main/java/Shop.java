import java.util.List;
import java.util.Map;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.LogApi;
import org.openapitools.client.api.StreamsApi;
import org.openapitools.client.model.Append;
import org.openapitools.client.model.AppendEntriesInner;
import org.openapitools.client.model.AppendW;
import org.openapitools.client.model.StreamEntries;

/** Appends and reads with the client that openapi-generator writes beside this file. */
public final class Shop {

    private Shop() {}

    public static void main(String[] arguments) throws ApiException {
        ApiClient client = new ApiClient();
        client.updateBaseUri(System.getenv("LOG"));
        client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + System.getenv("LOG_TOKEN")));
        StreamsApi streams = new StreamsApi(client);

        long from = streams.appendToStream("java", new Append().message("placed"), null, null, null, null, null, null, null, null, null, null)
                .getOffset();
        streams.appendToStream("java", new Append().messages(List.of("paid")).w(new AppendW(3)), null, null, null, null, null, null, null, null, null, null);
        Append shipped = new Append().addEntriesItem(new AppendEntriesInner().stream("java").message("shipped"));
        new LogApi(client).append(shipped, null, null, null, "a-key", null, null, null, null, null);
        streams.ingest("java", Map.of("order", 17), null, "keep", null, null, null, null);

        for (int pages = 0; pages < 2; pages++) {
            StreamEntries page = streams.readStream("java", from, 2, "linearizable", null, null, null, "json", null, null, null, null, null, null,
                    null, null, null, null, null, null, null, null, null, null, null, null, null);
            page.getEntries().forEach(entry -> System.out.println(entry.getMessage() == null ? entry.getData() : entry.getMessage()));
            from = page.getNext();
        }
    }
}
