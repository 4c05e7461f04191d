package org.quorumsgd.training.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorumsgd.training.gate.Shops.CHURN;
import static org.quorumsgd.training.gate.Shops.SALES;
import static org.quorumsgd.training.gate.Shops.changed;
import static org.quorumsgd.training.gate.Shops.only;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.training.gate.Shops.Sale;

/** The gate's tests on the table of {@link Shops}. */
final class GateTest {
    private final Shops shops = new Shops();
    private final SplittableRandom random = shops.random;

    private static List<String> refusals(List<String> findings) {
        return findings.stream().filter(finding -> finding.startsWith("!")).toList();
    }

    private static void assertRefused(List<String> findings, String... words) {
        assertThat(String.join("\n", refusals(findings))).as("%s", findings).contains(words);
    }

    private static void assertOnlyWarned(List<String> findings, String words) {
        assertThat(refusals(findings)).isEmpty();
        assertThat(String.join("\n", findings)).contains(words);
    }

    /** Returns the findings of a night with one new day, whose table has been changed. */
    private List<String> after(UnaryOperator<List<Sale>> accident) {
        List<Sale> good = shops.days(-10, 31, 100);
        return shops.gate(only(good, sale -> sale.day() < 30), accident.apply(good));
    }

    private List<String> afterEach(UnaryOperator<Sale> accident) {
        return after(rows -> changed(rows, sale -> true, accident));
    }

    /** Returns the findings of a night whose labels have changed from some day on. */
    private List<String> relabelled(Task task, int newDays, int from, DoubleUnaryOperator change) {
        shops.task = task;
        List<Sale> good = shops.days(-1, 30 + newDays, 300);
        return shops.gate(
                only(good, sale -> sale.day() < 30),
                changed(good, sale -> sale.day() >= from, sale -> sale.labelled(change.applyAsDouble(sale.label()))));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRewrittenPastIsRefused(boolean isTimed) {
        shops.isTimed = isTimed;
        assertThat(after(rows -> rows)).isEmpty();
        assertRefused(relabelled(SALES, 1, -1, y -> 2 * y), "the mean size of label went from");
        assertRefused(relabelled(SALES, 1, -1, y -> y / 100), "the mean size of label went from");
        assertRefused(relabelled(SALES, 1, -1, y -> random.nextDouble(11)), "no longer tells apart high and low");
        assertRefused(relabelled(CHURN, 1, -1, y -> random.nextInt(2)), "no longer tells apart the class");
        assertRefused(relabelled(CHURN, 1, -1, y -> 1 - y), "is inverted");
        assertRefused(relabelled(CHURN, 1, -1, y -> random.nextInt(10) == 0 ? y : 0), "the share of label");
        assertRefused(relabelled(CHURN, 1, -1, y -> 0), "is the same in all rows");
    }

    @Tag("slow")
    @Test
    void accidentsInTheNewRowsAloneAreRefused() {
        assertRefused(relabelled(SALES, 1, 30, y -> 100 * y), "in the newest rows, the mean size of label");
        assertRefused(relabelled(SALES, 7, 30, y -> 0), "in the newest rows, label has only one value");
        assertRefused(relabelled(SALES, 7, 30, y -> 2), "in the newest rows, label has only one value");
        assertRefused(relabelled(SALES, 7, 30, y -> y / 100), "in the newest rows, the mean size of label");
        assertRefused(
                relabelled(SALES, 1, 30, y -> random.nextDouble(11)),
                "in the newest rows, the model of label no longer");
        assertRefused(
                relabelled(SALES, 1, 30, y -> random.nextDouble(22)),
                "in the newest rows, the model of label no longer");
        assertRefused(relabelled(CHURN, 1, 30, y -> 1 - y), "in the newest rows, the model of label is inverted");
        assertRefused(relabelled(CHURN, 1, 30, y -> 0), "in the newest rows, label has only one value");
    }

    @Test
    void holidaysPeaksAndTrendsAreOnlyWarnings() {
        assertOnlyWarned(relabelled(SALES, 4, 30, y -> 0), "in the newest rows");
        assertOnlyWarned(relabelled(CHURN, 1, 30, y -> random.nextBoolean() ? y : 0), "in the newest rows");
        assertOnlyWarned(relabelled(SALES, 1, 30, y -> 5 * y), "in the newest rows");
        assertOnlyWarned(relabelled(SALES, 28, 30, y -> y / 2), "in the newest rows");
    }

    @Test
    void aWeeklyTableMayCloseForOneWeekButNotForTwo() {
        List<Sale> weeks = only(shops.days(0, 43, 100), sale -> sale.day() % 7 == 0);
        List<Sale> oneClosed = changed(weeks, sale -> sale.day() >= 42, sale -> sale.labelled(0));
        List<Sale> twoClosed = changed(weeks, sale -> sale.day() >= 35, sale -> sale.labelled(0));
        assertThat(refusals(shops.gate(only(weeks, sale -> sale.day() <= 28), oneClosed)))
                .isEmpty();
        assertThat(refusals(shops.gate(only(weeks, sale -> sale.day() <= 35), oneClosed)))
                .isEmpty();
        assertRefused(shops.gate(only(weeks, sale -> sale.day() <= 28), twoClosed), "label has only one value");
        assertRefused(shops.gate(only(twoClosed, sale -> sale.day() <= 35), twoClosed), "label has only one value");
    }

    @Test
    void anAcceptedRiseExcusesNoMuchLargerOne() {
        List<Sale> risen =
                changed(shops.days(0, 32, 100), sale -> sale.day() >= 30, sale -> sale.labelled(10 * sale.label()));
        List<Sale> accepted = only(risen, sale -> sale.day() <= 30);
        IntFunction<List<String>> again = factor -> shops.gate(
                accepted, changed(risen, sale -> sale.day() > 30, sale -> sale.labelled(factor * sale.label())));
        assertOnlyWarned(again.apply(2), "the mean size of label");
        assertRefused(again.apply(6), "the mean size of label");
    }

    @Test
    void labelsThatAlwaysComeADayLateAreAcceptedOnce() throws IOException {
        shops.task = CHURN;
        List<Sale> all = shops.days(0, 33, 100);
        IntFunction<List<Sale>> until = day ->
                changed(only(all, sale -> sale.day() <= day), sale -> sale.day() == day, sale -> sale.labelled(0));
        assertRefused(shops.gate(until.apply(29), until.apply(30)), "label has only one value");
        assertOnlyWarned(shops.next(until.apply(31)), "label has only one value");
        assertOnlyWarned(shops.next(until.apply(32)), "label has only one value");

        assertThat(FormerRecord.accepted(
                        new ObjectMapper().readTree("[{\"check\": \"new rows: fall of label\", \"size\": 2}]")))
                .anyMatch(former -> former.excuses(new Change("label", Change.Kind.CONSTANT, 1, true, "")));
    }

    @Test
    void aPastWithOtherLabelsIsWarnedOfEvenIfTheModelStillFits() {
        assertOnlyWarned(
                afterEach(sale -> sale.labelled(sale.label() + 0.01)), "100 % of the rows that both nights have");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPeakMayEnterAndLeaveAMovingWindow(boolean isTimed) {
        shops.isTimed = isTimed;
        List<Sale> all = changed(
                shops.days(-21, 49, 50),
                sale -> sale.day() >= 7 && sale.day() < 14,
                sale -> sale.labelled(4 * sale.label()));
        IntFunction<List<Sale>> window = from -> only(all, sale -> sale.day() >= from && sale.day() < from + 28);
        for (int from = -21; from < 21; from += 7) {
            assertThat(refusals(shops.gate(window.apply(from), window.apply(from + 7))))
                    .as("from %d", from)
                    .isEmpty();
        }
        assertThat(refusals(shops.gate(window.apply(-14), window.apply(14)))).isEmpty();
    }

    @Test
    void aLabelNearZeroMayChangeItsSignButNotItsUnit() {
        List<Sale> returns = changed(
                shops.days(0, 31, 100),
                sale -> true,
                sale -> sale.labelled(random.nextGaussian() + 0.02 * (sale.day() - 15)));
        List<Sale> then = only(returns, sale -> sale.day() < 20);
        List<Sale> now = only(returns, sale -> sale.day() >= 11);
        assertThat(refusals(shops.gate(then, now))).isEmpty();
        assertRefused(
                shops.gate(then, changed(now, sale -> true, sale -> sale.labelled(100 * sale.label()))),
                "the mean size of label");
    }

    @Test
    void aMovingWindowMayShrinkButTheCommonPastMayNot() {
        List<Sale> busyFirst = Stream.concat(shops.days(0, 7, 300).stream(), shops.days(7, 35, 100).stream())
                .toList();
        assertOnlyWarned(
                shops.gate(only(busyFirst, sale -> sale.day() < 28), only(busyFirst, sale -> sale.day() >= 7)),
                "fell from 4,200 to 2,800");
        assertRefused(after(rows -> only(rows, sale -> sale.day() >= 10)), "fell from 4,000 to 2,100");
        assertRefused(after(rows -> only(rows, sale -> sale.x() > 0.15)), "rows that both nights should have are gone");
        assertRefused(after(rows -> only(rows, sale -> sale.day() < 28)), "200 of the 4,000 rows");
        assertOnlyWarned(after(rows -> only(rows, sale -> sale.day() != 12)), "100 of the 4,000 rows");
        assertOnlyWarned(
                after(rows -> changed(rows, sale -> sale.day() < 0 && sale.x() < 0.6, sale -> sale.on(30))),
                "are gone");
        assertOnlyWarned(after(rows -> only(rows, sale -> sale.day() < 30 || sale.x() < 0.3)), "new rows is only");
        assertOnlyWarned(
                after(rows -> changed(rows, sale -> sale.day() == 30, sale -> sale.on(Double.NaN))), "have no day");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void valuesThatVanishRepeatOrChangeTheirMeaningAreNamed(boolean isTimed) {
        shops.isTimed = isTimed;
        assertRefused(after(rows -> only(rows, sale -> !sale.shop().equals("s3"))), "values of shop have vanished: s3");
        assertRefused(
                afterEach(sale -> sale.at(sale.shop().toUpperCase(Locale.ROOT))),
                "values of shop have vanished",
                "new: S0");
        assertRefused(afterEach(sale -> sale.at("s" + (sale.shop().charAt(1) - '0' + 2) % 10)), "depend most on shop");
        assertRefused(afterEach(sale -> sale.withX(100 * sale.x())), "the last good model");
        assertThat(afterEach(sale -> sale.withX(100 * sale.x())))
                .anyMatch(finding -> finding.contains("the mean size of x"));
        assertRefused(
                after(rows -> Stream.concat(rows.stream(), only(rows, sale -> sale.x() > 0.6).stream())
                        .toList()),
                "repeat another row");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCounterMayMoveOnInAllRowsButACodeMayNotVanish(boolean isTimed) {
        shops.isTimed = isTimed;
        List<Sale> then = changed(shops.days(0, 30, 100), sale -> true, sale -> sale.withMore(random.nextInt(20)));
        assertThat(shops.gate(then, changed(then, sale -> true, sale -> sale.withMore(sale.more() + 1))))
                .isEmpty();
        assertRefused(shops.gate(then, only(then, sale -> sale.more() != 0)), "values of more have vanished: 0");
    }

    @Test
    void anIdShowsThatRowsWithOtherFeaturesAreTheSame() {
        shops.isTimed = false;
        List<Sale> then = changed(shops.days(0, 30, 100), sale -> true, sale -> sale.withMore(1));
        List<Sale> aged = changed(then, sale -> true, sale -> sale.withMore(2));
        List<Sale> doubled = changed(aged, sale -> true, sale -> sale.labelled(2 * sale.label()));
        List<Sale> withoutShop = only(aged, sale -> !sale.shop().equals("s3"));
        assertOnlyWarned(shops.gate(then, doubled), "the mean size of label");
        assertOnlyWarned(shops.gate(then, withoutShop), "values of shop have vanished: s3");

        shops.id = sale -> new SplittableRandom(Double.doubleToLongBits(sale.x())).nextLong();
        assertThat(refusals(shops.gate(then, aged))).isEmpty();
        assertRefused(shops.gate(then, doubled), "the mean size of label");
        assertRefused(shops.gate(then, withoutShop), "values of shop have vanished: s3");
    }

    @Test
    void categoriesWithOtherSharesAreWarnedOfEvenIfTheModelStillFits() {
        shops.task = CHURN;
        assertOnlyWarned(
                afterEach(sale -> sale.x() < 0.2 ? sale.at("s1") : sale), "the share of shop = s1 went from 10 % to 2");
    }

    @Test
    void placeholdersAndAFewMistypedTimesAreNotPlausible() {
        double[] days = IntStream.range(0, 14_000).mapToDouble(i -> i / 20).toArray();
        TimeRange range =
                TimeRange.plausible(DoubleStream.concat(DoubleStream.of(days), DoubleStream.of(-20_000, 740, 30_000))
                        .toArray());
        assertThat(DoubleStream.of(-20_000, 0, 699, 740, 30_000).filter(range::has))
                .containsExactly(0.0, 699.0);
    }

    @Test
    void featuresThatBreakInTheNewRowsAreWarnedOf() {
        Predicate<Sale> isNew = sale -> sale.day() == 30;
        assertOnlyWarned(
                after(rows -> only(rows, isNew.negate().or(sale -> !sale.shop().equals("s3")))),
                "shop have vanished: s3");
        assertOnlyWarned(after(rows -> changed(rows, isNew, sale -> sale.withX(Double.NaN))), "x has lost its values");
        assertOnlyWarned(
                after(rows ->
                        Stream.concat(rows.stream(), only(rows, isNew).stream()).toList()),
                "repeat another row");
    }

    @Test
    void onlyAColumnThatMattersMustKeepItsValues() {
        shops.task = CHURN;
        assertRefused(afterEach(sale -> sale.at("s0")), "shop has only one value");
        assertRefused(afterEach(sale -> sale.withX(Double.NaN)), "the column x has lost its values");
        shops.unimportant = Set.of("shop");
        assertOnlyWarned(afterEach(sale -> sale.at("s0")), "shop has only one value");
    }

    @Test
    void aGainFromANewColumnIsTestedForALeak() {
        assertOnlyWarned(afterEach(sale -> sale.withMore(random.nextDouble())), "new columns: more");
        assertRefused(
                afterEach(sale -> sale.withMore(sale.label() * sale.x())),
                "label is the quotient of the columns more and x");
        shops.tonightsModel = sale -> new double[] {(shops.rule(sale)[0] + sale.more()) / 2};
        assertOnlyWarned(
                afterEach(sale -> sale.withMore(sale.label() * random.nextDouble(0.9, 1.1))), "more may be a leak");
        shops.tonightsModel = sale -> new double[] {sale.more()};
        assertRefused(
                afterEach(sale -> sale.withMore(sale.label() * random.nextDouble(0.9, 1.1))), "more may be a leak");
    }

    @Test
    void aModelThatRanksWellButIsWorseThanAConstantIsRefused() {
        shops.tonightsModel = sale -> new double[] {shops.rule(sale)[0] / 3};
        assertRefused(after(rows -> rows), "the loss of label is");
        shops.tonightsModel = sale -> new double[] {shops.rule(sale)[0] * 0.7};
        assertOnlyWarned(after(rows -> rows), "the loss of label is");
    }

    @Test
    void classesMustNotBeSwappedMergedOrRespelt() {
        shops.task = Classification.of("label", List.of("a", "b", "c", "d", "e", "A "));
        shops.lastModel = sale -> IntStream.range(0, 6)
                .mapToDouble(c -> c == Math.floor(sale.x()) ? 0.75 : 0.05)
                .toArray();
        shops.tonightsModel = shops.lastModel;
        List<Sale> good = IntStream.range(0, 1000)
                .mapToObj(i -> {
                    int label = i % 20 < 2 ? 2 + i % 2 : i % 2;
                    return new Sale(i / 40, "s0", label + random.nextDouble(), label, Double.NaN);
                })
                .toList();
        Function<UnaryOperator<Sale>, List<String>> gate =
                change -> shops.gate(good, changed(good, sale -> true, change));
        assertThat(gate.apply(sale -> sale)).isEmpty();
        assertRefused(gate.apply(sale -> sale.label() < 2 ? sale : sale.labelled(5 - sale.label())), "the class c");
        assertRefused(gate.apply(sale -> sale.labelled(Math.min(sale.label(), 2))), "values of label have vanished: d");
        assertRefused(
                gate.apply(sale -> sale.equals(good.get(998)) ? sale.labelled(5) : sale),
                "\"a\" of label is now spelt \"A \"");
        assertOnlyWarned(gate.apply(sale -> sale.equals(good.get(998)) ? sale.labelled(4) : sale), "new classes: e");
    }

    /** Independent tables are the worst case. Some ten tests at four standard errors refuse under 2 of 2,000, and over 14 with probability 4e-9. */
    @Tag("slow")
    @Test
    void noiseInSmallTablesIsRarelyRefused() {
        shops.isTimed = false;
        long refused = IntStream.range(0, 2000)
                .filter(night -> {
                    shops.task = night % 2 == 0 ? SALES : CHURN;
                    int rows = 5 + night / 10;
                    return !refusals(shops.gate(shops.days(0, 1, rows), shops.days(0, 1, rows)))
                            .isEmpty();
                })
                .count();
        assertThat(refused).isLessThanOrEqualTo(14);
    }
}
