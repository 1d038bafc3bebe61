package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.ReceiptNumber;
import io.ashlar.metadata.model.ReceiptRange;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.Map;

/**
 * Stores receipts and evicts them, oldest first. Each call does a bounded amount of work, and finds
 * rows by key, because a scan would have to skip the tombstones of the evicted ones.
 */
public final class Receipts {
    /** The maximum number of receipts of a token. */
    public static final int MAX_PER_TOKEN = 100_000;

    private static final long KEEP_MILLIS = Duration.ofHours(24).toMillis();

    /** More than one, so that expired receipts are removed faster than new ones are added. */
    private static final int EVICTED_PER_ADD = 4;

    /** A token sweeps up after revoked ones whenever it has added this many receipts. */
    private static final int SWEEP_INTERVAL = 1024;

    private static final int REMOVED_PER_SWEEP = 2 * SWEEP_INTERVAL;

    private Receipts() {}

    static void add(Tables tables, TokenKey key, Receipt receipt) {
        long token = key.token();
        ReceiptRange range =
                tables.table(Schema.RECEIPT_RANGES).get(token).orElse(ReceiptRange.EMPTY);
        tables.put(Schema.RECEIPTS, key, receipt);
        tables.put(Schema.RECEIPT_ORDER, new ReceiptNumber(token, range.next()), key.id());
        long first = range.first();
        long next = range.next() + 1;
        while (first < range.first() + EVICTED_PER_ADD
                && (next - first > MAX_PER_TOKEN
                        || isExpired(
                                tables, new ReceiptNumber(token, first), receipt.atMillis()))) {
            remove(tables, new ReceiptNumber(token, first));
            first++;
        }
        tables.put(Schema.RECEIPT_RANGES, token, new ReceiptRange(first, next));
        if (next % SWEEP_INTERVAL == 0) {
            sweep(tables);
        }
    }

    /** Removes some receipts of revoked tokens. Removing all at once would stall the log. */
    static void sweep(Tables tables) {
        long budget = REMOVED_PER_SWEEP;
        for (Map.Entry<Long, ReceiptRange> row :
                tables.table(Schema.RECEIPT_RANGES).page(0L, Long.MAX_VALUE, Integer.MAX_VALUE)) {
            long token = row.getKey();
            if (budget == 0 || tables.tokens().get(token).isPresent()) {
                continue;
            }
            ReceiptRange range = row.getValue();
            long until = Math.min(range.next(), range.first() + budget);
            for (long number = range.first(); number < until; number++) {
                remove(tables, new ReceiptNumber(token, number));
            }
            budget -= until - range.first();
            if (until == range.next()) {
                tables.remove(Schema.RECEIPT_RANGES, token);
            } else {
                tables.put(Schema.RECEIPT_RANGES, token, new ReceiptRange(until, range.next()));
            }
        }
    }

    private static boolean isExpired(Tables tables, ReceiptNumber number, long nowMillis) {
        return nowMillis - tables.table(Schema.RECEIPTS).require(key(tables, number)).atMillis()
                >= KEEP_MILLIS;
    }

    private static void remove(Tables tables, ReceiptNumber number) {
        tables.remove(Schema.RECEIPTS, key(tables, number));
        tables.remove(Schema.RECEIPT_ORDER, number);
    }

    private static TokenKey key(Tables tables, ReceiptNumber number) {
        return new TokenKey(number.token(), tables.table(Schema.RECEIPT_ORDER).require(number));
    }
}
