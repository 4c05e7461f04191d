package org.quorumsgd.platform.compat;

import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.catalog.CatalogManager;
import org.apache.spark.sql.connector.catalog.CatalogPlugin;

/** A session's catalogs. Spark's manager of them is called by reflection, because it is a class up to Spark 4.1 and an interface after. */
public record Catalogs(SparkSession session) {
    public boolean has(String name) {
        return (boolean) call("isCatalogRegistered", name);
    }

    public CatalogPlugin named(String name) {
        return (CatalogPlugin) call("catalog", name);
    }

    public CatalogPlugin current() {
        return (CatalogPlugin) call("currentCatalog");
    }

    public String[] currentNamespace() {
        return (String[]) call("currentNamespace");
    }

    private Object call(String method, String... arguments) {
        Class<?>[] types = new Class<?>[arguments.length];
        Arrays.fill(types, String.class);
        try {
            return CatalogManager.class
                    .getMethod(method, types)
                    .invoke(session.sessionState().catalogManager(), (Object[]) arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Could not call CatalogManager." + method, e);
        }
    }
}
