package org.quorumsgd.generated;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;

/** Names of columns, as spreadsheets, databases and surveys have them. No two differ only in case, which Spark cannot hold. */
final class Names {
    private static final List<String> ALL = List.of(
            "amount",
            "unit price",
            "Sepal.Length",
            "a.b.c",
            "No.",
            "`code`",
            "it`s",
            "Größe",
            "année de début",
            "价格",
            "цена",
            "weight (kg)",
            "size [m²]",
            "x[0]",
            "{group}",
            "select",
            "from",
            "order",
            "group by",
            "null",
            "true",
            "table",
            "50%",
            "price $",
            "${HOME}",
            "a,b",
            "a;b",
            "say \"when\"",
            "owner's",
            "in/out",
            "a\\b",
            "a=b",
            "key: value",
            "#items",
            "a*b",
            "*",
            "why?",
            "!important",
            "-delta",
            "a+b",
            "<5 years",
            "a|b",
            "R&D",
            "2024",
            "1st",
            "_hidden",
            "col0",
            "two\nlines",
            "a  b",
            "label",
            "value",
            "count",
            "features",
            "weight",
            "Total",
            "index",
            "😀",
            "How satisfied were you, all in all, with the service that you received during your last visit?");

    private final SplittableRandom random;
    private final Set<String> taken = new HashSet<>();

    Names(SplittableRandom random) {
        this.random = random;
    }

    String next() {
        String stem = ALL.get(random.nextInt(ALL.size()));
        String name = stem;
        for (int number = 2; !taken.add(name.toLowerCase(Locale.ROOT)); number++) {
            name = stem + " " + number;
        }
        return name;
    }
}
