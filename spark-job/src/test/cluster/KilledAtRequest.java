import com.amazonaws.Request;
import com.amazonaws.handlers.RequestHandler2;
import com.amazonaws.http.HttpMethodName;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends its process a signal before the n-th request that would change an object store. n is the variable KILLED_AT, and the signal
 * KILLED_WITH, by default KILL.
 */
public final class KilledAtRequest extends RequestHandler2 {
    private static final Set<HttpMethodName> READING = Set.of(HttpMethodName.GET, HttpMethodName.HEAD);
    private static final AtomicInteger LEFT = new AtomicInteger(Integer.parseInt(System.getenv("KILLED_AT")));

    @Override
    public void beforeRequest(Request<?> request) {
        if (!READING.contains(request.getHttpMethod()) && LEFT.decrementAndGet() == 0) {
            System.err.println("killed before " + request.getHttpMethod() + " " + request.getResourcePath());
            String signal = System.getenv().getOrDefault("KILLED_WITH", "KILL");
            try {
                new ProcessBuilder("kill", "-" + signal, "" + ProcessHandle.current().pid()).start().waitFor();
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
