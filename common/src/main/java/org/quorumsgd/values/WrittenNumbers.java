package org.quorumsgd.values;

import java.math.BigInteger;
import java.text.Normalizer;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses numbers as people write them: with thousands separators, a currency, a percent sign or a unit. */
public final class WrittenNumbers {
    private static final String CURRENCY = "(?:US|R|C|A)?\\p{Sc}|USD|EUR|GBP|CHF|JPY|CAD|AUD|INR";

    private static final Pattern AMOUNT = Pattern.compile("(?<sign>[-+−(]?)(?:(?<before>" + CURRENCY
            + ") ?(?<inner>[-−(]?))?(?<digits>[\\d.,](?:[\\d.,'’ ]*\\d)?)"
            + "(?: ?(?<after>%|" + CURRENCY + ")| (?<unit>[\\p{L}°][\\p{L}/\\d]{0,5}))?(?<close>\\)?)");

    /** The second alternative is the Indian grouping, 12,34,567. */
    private static final Pattern WITH_POINT = Pattern.compile(
            "(\\d+|[1-9]\\d{0,2}([,'’ ])\\d{3}(\\2\\d{3})*|[1-9]\\d?(,\\d{2})+,\\d{3})(\\.\\d+)?|\\.\\d+");

    private static final Pattern WITH_COMMA = Pattern.compile("(\\d+|[1-9]\\d{0,2}([.'’ ])\\d{3}(\\2\\d{3})*)(,\\d+)?");
    private static final Pattern EXPONENT_WITH_COMMA = Pattern.compile("[-+]?\\d+(,\\d+)?[eE][-+]?\\d{1,3}");
    private static final Pattern INFINITY = Pattern.compile("(?i)[-+]?inf(inity)?");
    private static final int MOST_DIGITS_OF_LONG = 19;

    private WrittenNumbers() {}

    /** Whether the text is an optional sign and digits whose value fits a long. */
    public static boolean isInteger(String text) {
        int start = afterSign(text, 0);
        int end = afterDigits(text, start);
        if (end < text.length() || end == start || end - start > MOST_DIGITS_OF_LONG) {
            return false;
        }
        return end - start < MOST_DIGITS_OF_LONG || new BigInteger(text).bitLength() < Long.SIZE;
    }

    /** Whether the text is a finite number as programs write it, such as -1.5 or 2e-3. */
    public static boolean isPlain(String text) {
        int start = afterSign(text, 0);
        int end = afterDigits(text, start);
        int digits = end - start;
        if (end < text.length() && text.charAt(end) == '.') {
            int fraction = end + 1;
            end = afterDigits(text, fraction);
            digits += end - fraction;
        }
        if (end < text.length() && Character.toLowerCase(text.charAt(end)) == 'e') {
            int exponent = afterSign(text, end + 1);
            end = afterDigits(text, exponent);
            return digits > 0 && end > exponent && end == text.length();
        }
        return digits > 0 && end == text.length();
    }

    /** Whether the text starts like 01234, which is a code and not a quantity. */
    public static boolean hasLeadingZero(String text) {
        return text.startsWith("0") && afterDigits(text, 0) > 1;
    }

    /** Parses a plain number or an infinity, and returns null for any other text. */
    public static @Nullable Double plain(String text) {
        return isPlain(text) ? Double.valueOf(text) : infinity(text);
    }

    /** Parses a number such as $1,234.50 or 12.5% (which is 0.125), and returns null for any other text. */
    public static @Nullable Double withDecimalPoint(String text) {
        Double plain = plain(text);
        return plain != null ? plain : amount(text, WITH_POINT, '.');
    }

    /** Parses a number such as 1.234,50 €, and returns null for any other text. */
    public static @Nullable Double withDecimalComma(String text) {
        if (isInteger(text) || EXPONENT_WITH_COMMA.matcher(text).matches()) {
            return Double.valueOf(text.replace(',', '.'));
        }
        Double amount = amount(text, WITH_COMMA, ',');
        return amount != null ? amount : infinity(text);
    }

    /** Returns the currency, percent sign or unit beside a number, or an empty text. A unit keeps its leading space. */
    public static String unit(String text) {
        Matcher amount = matcher(text);
        if (!amount.matches()) {
            return "";
        }
        return amount.group("unit") != null
                ? " " + amount.group("unit")
                : Objects.toString(amount.group("before"), "") + Objects.toString(amount.group("after"), "");
    }

    private static @Nullable Double amount(String text, Pattern grouping, char decimal) {
        Matcher amount = matcher(text);
        if (!amount.matches() || !grouping.matcher(amount.group("digits")).matches()) {
            return null;
        }
        String sign = amount.group("sign") + Objects.toString(amount.group("inner"), "");
        if (sign.length() > 1 || sign.equals("(") == amount.group("close").isEmpty()) {
            return null;
        }
        StringBuilder digits = new StringBuilder();
        for (char each : amount.group("digits").toCharArray()) {
            if (each == decimal || Character.isDigit(each)) {
                digits.append(each == decimal ? '.' : each);
            }
        }
        double number = Double.parseDouble(digits + ("%".equals(amount.group("after")) ? "e-2" : ""));
        return sign.isEmpty() || sign.equals("+") ? number : -number;
    }

    /** NFKC turns no-break spaces and full-width digits into ordinary ones. */
    private static Matcher matcher(String text) {
        return AMOUNT.matcher(Normalizer.normalize(text, Normalizer.Form.NFKC).strip());
    }

    private static @Nullable Double infinity(String text) {
        if (!INFINITY.matcher(text).matches()) {
            return null;
        }
        return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }

    private static int afterSign(String text, int at) {
        return at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+') ? at + 1 : at;
    }

    private static int afterDigits(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
            at++;
        }
        return at;
    }
}
