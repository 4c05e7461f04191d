package org.quorumsgd.platform.compat;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.spark.ui.SparkUI;
import org.apache.spark.ui.SparkUITab;
import org.apache.spark.ui.UIUtils;
import org.apache.spark.ui.WebUIPage;
import scala.Function0;
import scala.collection.immutable.Seq;
import scala.xml.Node;
import scala.xml.Unparsed;

/** Spark's UI by jakarta.servlet. */
public final class SparkWeb {
    private SparkWeb() {}

    /** Below Spark's header stands what {@code html} makes of the path by which the browser reaches the UI. */
    public static void attachPage(SparkUITab tab, String prefix, String title, UnaryOperator<String> html) {
        tab.attachPage(new WebUIPage(prefix) {
            @Override
            @SuppressWarnings("unchecked")
            public Seq<Node> render(HttpServletRequest request) {
                Node content = new Unparsed(html.apply(UIUtils.prependBaseUri(request, tab.basePath(), "")));
                Function0<Seq<Node>> nodes = () -> Seqs.of(List.of(content));
                return (Seq<Node>) ByName.call(
                        org.apache.spark.ui.UIUtils$.MODULE$, "headerSparkPage", request, title, nodes, tab);
            }
        });
    }

    public static void attachResource(SparkUI ui, String path, WebResource resource) {
        HttpServlet servlet = new HttpServlet() {
            @Override
            protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
                WebResource.Answer answer =
                        resource.get(Objects.requireNonNullElse(request.getPathInfo(), ""), request.getParameterMap());
                response.setStatus(answer.status());
                answer.headers().forEach(response::setHeader);
                response.getOutputStream().write(answer.body().getBytes(StandardCharsets.UTF_8));
            }
        };
        ui.attachHandler(ui.getBasePath() + path, servlet, "/*");
    }
}
