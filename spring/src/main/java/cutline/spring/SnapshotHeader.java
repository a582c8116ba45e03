package cutline.spring;

import cutline.services.Service;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.util.ContentCachingResponseWrapper;
import org.springframework.web.util.WebUtils;

/**
 * Adds the newest snapshot's number to HTTP requests and replies between services. Incoming
 * requests pass through this filter automatically. For outgoing requests, pass this object to
 * {@code RestClient.Builder.requestInterceptor}.
 */
@Order(Ordered.HIGHEST_PRECEDENCE + 10) // Other filters may change data, or reply themselves.
public class SnapshotHeader extends OncePerRequestFilter implements ClientHttpRequestInterceptor {

  private static final class HeldReply extends ContentCachingResponseWrapper {
    private int errorStatus; // 0 if there is no error
    private @Nullable String reason;

    private HeldReply(HttpServletResponse response) {
      super(response);
    }

    /** Filters that log replies call this, but the header must be added first. */
    @Override
    public void copyBodyToResponse() {}

    @Override
    public void sendError(int status) {
      sendError(status, null);
    }

    /**
     * Holds back the error, because the server ignores headers added after it. We can't add the
     * header yet: that needs a database connection, and the caller may still hold one.
     */
    @Override
    public void sendError(int status, @Nullable String reason) {
      if (!isCommitted()) {
        setStatus(status);
        this.errorStatus = status;
        this.reason = reason;
      }
    }

    @Override
    public boolean isCommitted() {
      return errorStatus != 0 || super.isCommitted();
    }

    private void release() throws IOException {
      if (errorStatus == 0) {
        super.copyBodyToResponse();
        return;
      }
      int status = errorStatus;
      errorStatus = 0; // A server may reuse this object for the error page.
      setContentType(null);
      resetBuffer();
      super.sendError(status, reason);
    }
  }

  /** Looked up only when needed, because the service's message handler may depend on this bean. */
  private final ObjectProvider<Service> service;

  SnapshotHeader(ObjectProvider<Service> service) {
    this.service = service;
  }

  @Override
  public ClientHttpResponse intercept(
      HttpRequest request, byte[] body, ClientHttpRequestExecution call) throws IOException {
    request.getHeaders().setAll(newest());
    ClientHttpResponse reply = call.execute(request, body);
    try {
      extract(reply.getHeaders().getFirst(Service.HEADER));
    } catch (IOException e) {
      reply.close(); // Otherwise, its connection would never return to its pool.
      throw e;
    }
    return reply;
  }

  /** Holds back the reply until all changes that it reveals have been committed. */
  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    extract(request.getHeader(Service.HEADER));
    HeldReply earlier = WebUtils.getNativeResponse(response, HeldReply.class);
    HeldReply reply = earlier == null ? new HeldReply(response) : earlier;
    try {
      chain.doFilter(request, earlier == null ? reply : response);
    } catch (Throwable e) {
      try {
        newest().forEach(reply::setHeader); // The application may have no error page.
      } catch (IOException lookupFailure) {
        e.addSuppressed(lookupFailure);
      }
      throw e;
    }
    if (!isAsyncStarted(request)) { // An async reply passes through this filter again later.
      newest().forEach(reply::setHeader);
      reply.release();
    }
  }

  /** Requests without the header, such as health probes, must work while the database is down. */
  @Override
  protected boolean shouldNotFilter(HttpServletRequest request) {
    return request.getHeader(Service.HEADER) == null;
  }

  @Override
  protected boolean shouldNotFilterAsyncDispatch() {
    return false;
  }

  @Override
  protected boolean shouldNotFilterErrorDispatch() {
    return false; // An error such as "404 Not Found" reveals the service's state, too.
  }

  private Map<String, String> newest() throws IOException {
    try {
      Map<String, String> headers = new HashMap<>();
      service.getObject().inject(headers);
      return headers;
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  private void extract(String number) throws IOException {
    try {
      service.getObject().extract(number == null ? Map.of() : Map.of(Service.HEADER, number));
    } catch (Exception e) {
      throw new IOException(e);
    }
  }
}
