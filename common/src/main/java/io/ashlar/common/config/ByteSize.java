package io.ashlar.common.config;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A size in bytes with a human-readable form, such as {@code 512}, {@code 4KiB}, {@code 2GiB} or
 * {@code 1.5TiB}. It also parses {@code 10GB} (powers of ten) and {@code 2G} (powers of two, as in
 * qemu-img).
 *
 * @param bytes the size, which must not be negative
 */
public record ByteSize(long bytes) {

    private static final Pattern FORM =
            Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([KMGTPE]?)(I?B?)", Pattern.CASE_INSENSITIVE);
    private static final String UNITS = "KMGTPE";

    /** A number with at most this many digits always fits in a {@code long}. */
    private static final int SAFE_DIGITS = 18;

    /** Checks the bound. */
    public ByteSize {
        if (bytes < 0) {
            throw new IllegalArgumentException("negative size: " + bytes);
        }
    }

    /**
     * Parses a size.
     *
     * @throws IllegalArgumentException if the text is malformed, is not a whole number of bytes, or
     *     is 8 EiB or more
     */
    public static ByteSize parse(String text) {
        Matcher m = FORM.matcher(text.strip());
        if (!m.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a size; write for example 512MiB, 2GiB or 1.5TiB");
        }
        String unit = m.group(2).toUpperCase(Locale.ROOT);
        boolean decimal = m.group(3).equalsIgnoreCase("B") && !unit.isEmpty();
        int power = unit.isEmpty() ? 0 : UNITS.indexOf(unit.charAt(0)) + 1;
        try {
            return new ByteSize(times(m.group(1), Math.powExact(decimal ? 1000L : 1024L, power)));
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a whole number of bytes below 8 EiB", e);
        }
    }

    /** Avoids {@link BigDecimal} where possible, because its first use adds 40 ms to start-up. */
    private static long times(String number, long factor) {
        return number.contains(".") || number.length() > SAFE_DIGITS
                ? new BigDecimal(number).multiply(BigDecimal.valueOf(factor)).longValueExact()
                : Math.multiplyExact(Long.parseLong(number), factor);
    }

    /**
     * Formats the size in the largest binary unit that fits, rounded to two decimals, as in {@code
     * 1.5TiB}.
     */
    @Override
    public String toString() {
        int power = 0;
        while (power < UNITS.length() && bytes >>> (10 * (power + 1)) > 0) {
            power++;
        }
        if (power == 0) {
            return bytes + "B";
        }
        String unit = UNITS.charAt(power - 1) + "iB";
        if (Long.numberOfTrailingZeros(bytes) >= 10 * power) {
            return (bytes >>> (10 * power)) + unit;
        }
        BigDecimal value =
                BigDecimal.valueOf(bytes)
                        .divide(BigDecimal.valueOf(1L << (10 * power)), 2, RoundingMode.HALF_UP)
                        .stripTrailingZeros();
        return value.toPlainString() + unit;
    }
}
